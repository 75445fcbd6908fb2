import { NetError, type NetErrorCode, type Shape } from 'tickmesh'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { type JoinedRoom, useStatusLine } from '../src/react/index.ts'
import { hooked } from './react-root.ts'

afterAll(async () => {
  // React's scheduler may still look at the window.
  await new Promise(setImmediate)
  vi.unstubAllGlobals()
})

it('useStatusLine keeps saying that the client joins while it retries after an error without a text', async () => {
  const made: Record<string, { textContent?: string }> = {}
  const part = { append() {}, remove() {}, setAttribute() {}, attachShadow: () => part }
  const createElement = (name: string) => (made[name] = { ...part, textContent: '' })
  vi.stubGlobal('document', Object.assign(new EventTarget(), { createElement, documentElement: part }))
  const rest = { room: undefined, isNewPlayer: false, joinAgain() {} }
  const joining: JoinedRoom<Shape> = { ...rest, state: 'joining', isRetrying: false, error: undefined }
  const retrying = (code: NetErrorCode): JoinedRoom<Shape> => ({
    ...rest,
    state: 'closed',
    isRetrying: true,
    error: new NetError(code, '', ''),
  })
  const page = await hooked<JoinedRoom<Shape>, void>((joined) => useStatusLine(joined, { joining: 'Joining' }), joining)
  onTestFinished(() => page.unmount())
  await expect.poll(() => made.span?.textContent).toBe('Joining')

  const { renders } = page
  page.render(retrying('ROOM_NOT_FOUND'))
  await expect.poll(() => page.renders).toBeGreaterThan(renders)
  await new Promise(setImmediate)
  expect(made.span?.textContent).toBe('Joining')
  page.render(retrying('ROOM_FULL'))
  await expect.poll(() => made.span?.textContent).toBe('All places are taken. Please wait …')
})
