import { afterEach, expect, it, vi } from 'vitest'
import { addStyle } from '../src/browser/add-style.ts'

afterEach(() => vi.unstubAllGlobals())

it('a shadow root gets a <style> in a browser that cannot adopt style sheets', () => {
  vi.stubGlobal('document', { createElement: (tag: string) => ({ tag }) })
  const append = vi.fn()
  addStyle({ append } as unknown as ShadowRoot, 'p { color: red }')
  expect(append.mock.calls).toEqual([[{ tag: 'style', textContent: 'p { color: red }' }]])
})
