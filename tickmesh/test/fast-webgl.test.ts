import { afterEach, expect, it, vi } from 'vitest'
import { hasFastWebGl } from '../src/canvas/index.ts'

afterEach(() => vi.unstubAllGlobals())

function stubBrowser(renderer: string, { hasCaveat = false, hasDebugInfo = true } = {}) {
  const loseContext = vi.fn()
  const extensions: Record<string, object | null> = {
    WEBGL_debug_renderer_info: hasDebugInfo ? { UNMASKED_RENDERER_WEBGL: 'unmasked' } : null,
    WEBGL_lose_context: { loseContext },
  }
  const gl = {
    RENDERER: 'masked',
    getExtension: (name: string) => extensions[name],
    getParameter: (name: string) => (hasDebugInfo && name === 'masked' ? 'WebKit WebGL' : renderer),
  }
  const getContext = (_kind: string, options?: { failIfMajorPerformanceCaveat?: boolean }) =>
    hasCaveat && options?.failIfMajorPerformanceCaveat ? null : gl
  vi.stubGlobal('document', { createElement: () => ({ getContext }) })
  return { loseContext }
}

it.each([
  'ANGLE (Google, Vulkan 1.3.0 (SwiftShader Device (Subzero) (0x0000C0DE)), SwiftShader driver)',
  'llvmpipe (LLVM 15.0.6, 256 bits)',
  'softpipe',
  'ANGLE (Microsoft, Microsoft Basic Render Driver Direct3D11 vs_5_0 ps_5_0, D3D11)',
  'Apple Software Renderer',
])('WebGL is slow on %s', (renderer) => {
  for (const hasDebugInfo of [true, false]) {
    stubBrowser(renderer, { hasDebugInfo })
    expect(hasFastWebGl()).toBe(false)
  }
})

it.each([
  'ANGLE (NVIDIA, NVIDIA GeForce RTX 3060 Direct3D11 vs_5_0 ps_5_0, D3D11)',
  'AMD Radeon RX 6600 (navi23, LLVM 15.0.6, DRM 3.49)',
  'ANGLE (Microsoft Corporation, D3D12 (Intel(R) UHD Graphics), OpenGL 4.1)',
  'Apple GPU',
])('WebGL is fast on %s, and the check frees its context', (renderer) => {
  const { loseContext } = stubBrowser(renderer)
  expect(hasFastWebGl()).toBe(true)
  expect(loseContext).toHaveBeenCalledOnce()
})

it('WebGL is slow if the browser refuses a fast context, whatever the name of its renderer', () => {
  stubBrowser('Apple GPU', { hasCaveat: true })
  expect(hasFastWebGl()).toBe(false)
})
