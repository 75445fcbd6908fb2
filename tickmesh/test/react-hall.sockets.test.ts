import { useEffect, useState } from 'react'
import { defineGame, defineRules } from 'tickmesh'
import { join } from 'tickmesh/client'
import { type AuthRequest, serve } from 'tickmesh/server'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { useHall, useTextInput } from '../src/react/index.ts'
import { Tab } from './fake-tab.ts'
import { hooked } from './react-root.ts'

const game = defineGame({ id: 'hall' })
const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: 20_000, interval: 5 })

async function show<Result>(use: () => Result) {
  const component = await hooked(use, {})
  onTestFinished(() => component.unmount())
  await soon(() => component.now).toBeDefined()
  return component
}

afterAll(async () => {
  // React's scheduler may still look at the window.
  await new Promise(setImmediate)
  vi.unstubAllGlobals()
})

it('useHall creates one room for a double tap, finds it by its code, and reports a wrong code', async () => {
  const server = await serve(game, defineRules(game, {}), { host: '127.0.0.1', lobby: true, log: () => {} })
  onTestFinished(() => server.close())
  const tab = new Tab('http://game.test/')
  const hall = await show(() => {
    const hall = useHall(game, server.url)
    const [{ create }] = useState(hall)
    // StrictMode runs this twice, too.
    useEffect(() => {
      create()
      create()
    }, [create])
    return hall
  })
  await soon(() => hall.now?.place?.room ?? hall.now?.error?.message).toMatch(/^[A-Z\d]{6}$/)
  const code = hall.now?.place?.room ?? ''
  const room = await join(game, server.url, { room: code })
  onTestFinished(() => room.leave())
  expect([tab.location.href, [...server.rooms.keys()]]).toEqual([`http://game.test/#${code}`, [code]])

  hall.now?.leave()
  await soon(() => hall.now?.place).toBeUndefined()
  hall.now?.find('ZZZZZZ')
  await soon(() => hall.now).toMatchObject({ error: { code: 'ROOM_NOT_FOUND' }, isBusy: false, place: undefined })
  hall.now?.find(code.toLowerCase())
  await soon(() => hall.now).toMatchObject({ error: undefined, place: { room: code } })
})

it('useHall logs in with the `auth` of its latest render, and keeps the room in a parameter', async () => {
  const authenticate = ({ auth }: AuthRequest) => (auth === 'secret' ? { id: 'ann' } : undefined)
  const options = { host: '127.0.0.1', lobby: true, authenticate, log: () => {} }
  const server = await serve(game, defineRules(game, {}), options)
  onTestFinished(() => server.close())
  const tab = new Tab('http://game.test/')
  const hall = await show(() => {
    const [auth, logIn] = useState('wrong')
    const [isMounted, setMounted] = useState(false)
    useEffect(() => setMounted(true), [])
    return { ...useHall(game, server.url, { auth, parameter: 'room' }), auth, logIn, isMounted }
  })
  // StrictMode's trial unmount would cancel an earlier request. React runs the effects before any real click.
  await soon(() => hall.now?.isMounted).toBe(true)
  hall.now?.create()
  await soon(() => hall.now?.error?.code).toBe('UNAUTHENTICATED')
  hall.now?.logIn('secret')
  await soon(() => hall.now?.auth).toBe('secret')
  hall.now?.create()
  await soon(() => hall.now?.place).toBeDefined()
  const code = hall.now?.place?.room ?? ''
  expect(tab.location.href).toBe(`http://game.test/?room=${code}`)
  hall.now?.leave()
  await soon(() => hall.now?.place).toBeUndefined()
  hall.now?.find(code)
  await soon(() => hall.now?.place?.room).toBe(code)
})

it('useTextInput sends trimmed text at an Enter that confirms no word, and empties its field', async () => {
  const sent: string[] = []
  const field = await show(() => useTextInput((text) => sent.push(text)))
  const enter = (isComposing: boolean) => field.now?.props.onKeyDown({ key: 'Enter', nativeEvent: { isComposing } })
  enter(false)
  field.now?.props.onChange({ currentTarget: { value: ' hi ' } })
  await soon(() => field.now?.text).toBe('hi')
  enter(true)
  enter(false)
  await soon(() => field.now?.props.value).toBe('')
  expect(sent).toEqual(['hi'])
})
