import { expect, it } from 'vitest'
import { useNative } from '../../src/link/native-webrtc-refcount.ts'

it('a native library is cleaned up when its last user is done, and again after the next one', () => {
  const holder = {}
  const cleaned: string[] = []
  const first = useNative(holder, () => cleaned.push('first'))
  const second = useNative(holder, () => cleaned.push('second'))
  first()
  first()
  expect(cleaned).toEqual([])
  second()
  expect(cleaned).toEqual(['second'])
  useNative(holder, () => cleaned.push('third'))()
  expect(cleaned).toEqual(['second', 'third'])
})
