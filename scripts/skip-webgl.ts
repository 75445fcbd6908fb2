/**
 * Without a graphics card, a WebGL frame takes up to a second on all cores. Clients then miss their time limits, and
 * starve the server. So tests that read no pixels skip the draw calls, and render only the frames of screenshots.
 */
import type { Browser, Page } from 'playwright-core'

const SKIP_DRAW_CALLS = `
  globalThis.skipsWebGl = true
  for (const { prototype } of [WebGLRenderingContext, WebGL2RenderingContext])
    for (const name of Object.keys(prototype).filter((name) => /^(clear$|blit|draw(Arrays|Elements))/.test(name))) {
      const draw = prototype[name]
      prototype[name] = function (...args) {
        if (!globalThis.skipsWebGl) draw.apply(this, args)
      }
    }`

const RENDER_TWO_FRAMES = `globalThis.skipsWebGl && !document.hidden && (async () => {
  globalThis.skipsWebGl = false
  await new Promise(requestAnimationFrame)
  await new Promise(requestAnimationFrame)
  await new Promise((resolve) => setTimeout(resolve))
  globalThis.skipsWebGl = true
})()`

/** Applies to all pages that the browser opens from now on. */
export function skipWebGl(browser: Browser): Browser {
  const newContext = browser.newContext.bind(browser)
  browser.newContext = async (options) => {
    const context = await newContext(options)
    await context.addInitScript(SKIP_DRAW_CALLS)
    return context
  }
  return browser
}

/** Call this before a screenshot. A canvas keeps its last rendered frame. */
export async function renderWebGl(page: Page): Promise<void> {
  await page.evaluate(RENDER_TWO_FRAMES)
}
