/** Chooses the renderer and the resolution. In the page's URL, `?quality=full` asks for WebGL, and `?quality=low` for a 2D canvas. */
import { hasFastWebGl } from 'tickmesh/canvas'

/** Without a GPU, the main thread paints every pixel, and inputs and snapshots wait meanwhile. */
const MAX_SOFTWARE_PIXELS = 1280 * 720

const quality = new URLSearchParams(window.location.search).get('quality')
export const usesWebGl = quality === 'full' || (quality !== 'low' && hasFastWebGl())

/** Canvas pixels per CSS pixel. */
export function pixelRatio(): number {
  const ratio = Math.min(2, window.devicePixelRatio || 1)
  return usesWebGl ? ratio : Math.min(ratio, Math.sqrt(MAX_SOFTWARE_PIXELS / (window.innerWidth * window.innerHeight)))
}
