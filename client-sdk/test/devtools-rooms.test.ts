import type { CloseReason } from '@tickmesh/shared'
import { afterEach, expect, it } from 'vitest'
import { exposeToDevtools } from '../src/room/devtools-rooms.ts'

const warnings: string[] = []

afterEach(() => void Reflect.deleteProperty(globalThis, 'tickmesh'))

function show(id: string, seat: number, url = 'ws://pond.test', localPlayer?: number): () => void {
  let close = () => {}
  const onClose = (listener: (reason: CloseReason) => void) => {
    close = () => listener({ code: 'LEFT', message: '' })
    return () => {}
  }
  exposeToDevtools({ id, seat, url, onClose }, (problem) => warnings.push(problem), localPlayer)
  return () => close()
}

it('the console warns if a page joins a room in which it already is, and only then', () => {
  const leave = show('den', 1)
  show('bay', 1)
  show('den', 0)
  show('den', 1, 'ws://other.test')
  leave()
  show('den', 2)
  show('den', 4, undefined, 2)
  expect(warnings).toEqual([])
  show('den', 3)
  expect(warnings).toEqual([expect.stringMatching(/the room "den" twice.*seats 2 and 3.*localPlayer/)])
})
