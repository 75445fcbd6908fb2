/** `tickmesh dev --device slow`: blocks the main thread of each page in every display frame. */
import { SLOW_FRAME_MS } from '@tickmesh/shared/internal'
import type { Plugin } from 'vite'
import { NONCE } from './dev-headers.ts'

const SCRIPT = `requestAnimationFrame(function slowFrame() {
  requestAnimationFrame(slowFrame)
  const endMs = performance.now() + ${SLOW_FRAME_MS}
  while (performance.now() < endMs);
})`

export const slowDevicePlugin: Plugin = {
  name: 'tickmesh:slow-device',
  transformIndexHtml: () => [{ tag: 'script', attrs: { nonce: NONCE }, children: SCRIPT, injectTo: 'head' }],
}
