import { EventEmitter, once } from 'node:events'
import { duplexPair } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { LineChannel } from '../../src/rpc/line-channel.ts'
import { Rpc } from '../../src/rpc/rpc.ts'

const FUNCTIONS = {
  double: (value: number) => 2 * value,
  fail: (thrown: unknown) => Promise.reject(thrown),
  bigint: () => 1n,
  hang: () => new Promise(() => {}),
}

function connect() {
  const [near, far] = duplexPair()
  const [caller, callee] = [new LineChannel(near), new LineChannel(far)]
  new Rpc(callee, FUNCTIONS, (error) => `explained: ${error}`)
  return { near, far, caller, callee, rpc: new Rpc<Record<string, (given: unknown) => unknown>>(caller, {}, String) }
}

it('calls, answers and other messages share a channel', async () => {
  const { caller, callee, rpc } = connect()
  expect(await rpc.ask('double', 21)).toBe(42)
  callee.send({ t: 'ended', life: 'a\nb' }, () => {})
  expect(await once(caller, 'message')).toEqual([{ t: 'ended', life: 'a\nb' }])
})

it('a call fails with the explanation of whatever the function throws, or of an answer that cannot be sent', async () => {
  const { rpc } = connect()
  await expect(rpc.ask('fail', 'no')).rejects.toThrow('explained: no')
  await expect(rpc.ask('fail', 0)).rejects.toThrow('explained: 0')
  await expect(rpc.ask('bigint', null)).rejects.toThrow('BigInt')
})

it.each(['constructor', '__proto__', 'toString', 'unknown'])('%s cannot be called', async (name) => {
  await expect(connect().rpc.ask(name, null)).rejects.toThrow('not found')
})

it('a call fails at its own time limit, when the peer has ended, and when it cannot be sent', async () => {
  const { near, rpc } = connect()
  const unlimited = rpc.ask('hang', null)
  await expect(rpc.ask('hang', null, 1)).rejects.toThrow('did not answer within 1 ms')
  rpc.rejectPending('It has ended.')
  await expect(unlimited).rejects.toThrow('It has ended.')
  near.destroy()
  await expect(rpc.ask('double', 1)).rejects.toThrow('destroyed')
})

it('rubbish calls no function, and gets no answer', async () => {
  const channel = Object.assign(new EventEmitter(), { send: vi.fn() })
  const double = vi.fn()
  new Rpc(channel, { double }, String)
  const calls = [{ m: { toString: 1 }, a: [] }, { m: 'double', a: 1 }, {}].map((call) => ({ t: 'q', i: 'a', ...call }))
  for (const message of [null, 1, 'q', [], { t: 's' }, { t: 's', i: 'a', e: 1 }, ...calls])
    channel.emit('message', message)
  await nextTurn()
  expect([double.mock.calls, channel.send.mock.calls]).toEqual([[], []])
})

it.each(['half {', 'null', '{"id":1}'])('the line %s closes the connection', async (line) => {
  const { near, far } = connect()
  far.write(`${line}\n`)
  await nextTurn()
  expect(near.destroyed).toBe(true)
})

it('half a line of a process that was killed is ignored', async () => {
  const { near, far, caller } = connect()
  const messages: unknown[] = []
  caller.on('message', (message) => messages.push(message))
  far.end('{"t":"one"}\n{"t":"tw')
  await once(near, 'end')
  expect(messages).toEqual([{ t: 'one' }])
})
