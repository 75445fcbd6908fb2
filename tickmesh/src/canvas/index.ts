/** `tickmesh/canvas`: a 2D canvas that clients draw on in world units. */
export type { Place, Size } from './camera.ts'
export { type WorldCanvas, type WorldCanvasOptions, worldCanvas } from './world-canvas.ts'
