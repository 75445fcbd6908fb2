/** `tickmesh/canvas`: a 2D canvas that clients draw on in world units, and a check for when to prefer a canvas to WebGL. */
export type { Place, Size } from './camera.ts'
export { hasFastWebGl } from './fast-webgl.ts'
export { type WorldCanvas, type WorldCanvasOptions, worldCanvas } from './world-canvas.ts'
