/** Records a page in Chromium, and writes it as an animated WebP in which each frame lasts as long as it did. */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'

export interface Frame {
  readonly png: string
  readonly atMs: number
}

/** Browsers stretch very short frames, and more frames would only make the file larger. */
const MIN_FRAME_MS = 30

/** Resolves with a list that grows until the page closes. */
export async function startScreencast(page: Page): Promise<Frame[]> {
  const frames: Frame[] = []
  const session = await page.context().newCDPSession(page)
  session.on('Page.screencastFrame', ({ data, metadata, sessionId }) => {
    const atMs = Math.round(1000 * (metadata.timestamp ?? 0))
    if (atMs - (frames.at(-1)?.atMs ?? 0) >= MIN_FRAME_MS) frames.push({ png: data, atMs })
    // The last frames can arrive while the page closes.
    session.send('Page.screencastFrameAck', { sessionId }).catch(() => {})
  })
  await session.send('Page.startScreencast', { format: 'png', everyNthFrame: 2 })
  return frames
}

export function durationsOf(frames: readonly Frame[]): number[] {
  return frames.map(({ atMs }, at) => (frames[at + 1]?.atMs ?? atMs + MIN_FRAME_MS) - atMs)
}

export function checkEncoder(): void {
  try {
    execFileSync('img2webp', ['-version'], { stdio: 'ignore' })
  } catch (cause) {
    throw new Error('Cannot run img2webp. Install it, on Debian with the package "webp".', { cause })
  }
}

/** Writes the frames and the animation into `folder`, and returns the animation's path. */
export function writeAnimation(frames: readonly Frame[], folder: string): string {
  for (const [at, { png }] of frames.entries()) writeFileSync(join(folder, `${at}.png`), png, 'base64')
  const inputs = durationsOf(frames).flatMap((ms, at) => ['-d', String(ms), `${at}.png`])
  // Without keyframes, each frame stores only the pixels that have changed.
  execFileSync('img2webp', ['-kmax', '0', '-m', '2', ...inputs, '-o', 'film.webp'], { cwd: folder })
  return join(folder, 'film.webp')
}
