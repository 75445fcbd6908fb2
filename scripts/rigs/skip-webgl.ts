/**
 * Without a graphics card, a WebGL frame takes up to a second on all cores. Clients then miss their time limits, and
 * starve the server. So tests that read no pixels skip the draw calls, and render only the frames of screenshots.
 * Phaser's canvas renderer, which the examples use in place of slow WebGL, is skipped too. Other 2D canvases are drawn.
 */
import type { Browser, Page } from 'playwright-core'

const SKIP_DRAW_CALLS = `{
  globalThis.skipsWebGl = true
  const skip = (target, names) => {
    for (const name of names) {
      const draw = target[name]
      target[name] = function (...args) {
        if (!globalThis.skipsWebGl) draw.apply(this, args)
      }
    }
  }
  for (const { prototype } of [WebGLRenderingContext, WebGL2RenderingContext])
    skip(prototype, Object.keys(prototype).filter((name) => /^(clear$|blit|draw(Arrays|Elements))/.test(name)))
  const { getContext } = HTMLCanvasElement.prototype
  HTMLCanvasElement.prototype.getContext = function (kind, options) {
    const context = getContext.call(this, kind, options)
    // Phaser passes this option for the canvas that it shows, and not for textures.
    if (context && kind === '2d' && options?.desynchronized !== undefined)
      skip(context, ['clearRect', 'fillRect', 'strokeRect', 'fill', 'stroke', 'drawImage', 'save', 'restore', 'setTransform'])
    return context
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
