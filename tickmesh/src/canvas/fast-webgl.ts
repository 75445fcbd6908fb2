/** Finds out whether a GPU renders this browser's WebGL. */

const SOFTWARE_RENDERERS = /swiftshader|llvmpipe|softpipe|lavapipe|basic render|software/i

/**
 * Returns false if WebGL is missing or rendered in software, as in most virtual machines. A 2D canvas is much faster
 * there. Each call creates a WebGL context, so call it once, before you start your engine.
 *
 *     new Phaser.Game({ type: hasFastWebGl() ? Phaser.AUTO : Phaser.CANVAS })
 */
export function hasFastWebGl(): boolean {
  const gl = document.createElement('canvas').getContext('webgl', { failIfMajorPerformanceCaveat: true })
  if (gl === null) return false
  // Browsers do not count every software renderer as a performance caveat.
  const info = gl.getExtension('WEBGL_debug_renderer_info')
  const renderer = String(gl.getParameter(info?.UNMASKED_RENDERER_WEBGL ?? gl.RENDERER))
  // A page may have only a few contexts at a time.
  gl.getExtension('WEBGL_lose_context')?.loseContext()
  return !SOFTWARE_RENDERERS.test(renderer)
}
