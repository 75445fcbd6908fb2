import { EventEmitter, once } from 'node:events'
import { Duplex, PassThrough } from 'node:stream'
import { expect, it } from 'vitest'
import { ProcessRpc } from '../../src/processes/process-rpc.ts'
import { ControlChannel } from '../../src/supervisor/control-channel.ts'

/** Node's channel in a rush: what the supervisor sends waits behind sockets. */
function connect() {
  const waiting: object[] = []
  const [up, down] = [new PassThrough(), new PassThrough()]
  const node = Object.assign(new EventEmitter(), { send: (message: object) => waiting.push(message) })
  const supervisor = new ControlChannel(node, Duplex.from({ readable: up, writable: down }), 'supervisor')
  new ProcessRpc(supervisor, { double: (value: number) => 2 * value }, String)
  return { waiting, node, up, supervisor, pipe: Duplex.from({ readable: down, writable: up }) }
}

it('answers and orders of the supervisor do not wait behind sockets', async () => {
  const { waiting, supervisor, pipe } = connect()
  const shard = new ControlChannel(new EventEmitter(), pipe, 'shard')
  expect(await new ProcessRpc<{ double(value: number): number }>(shard, {}, String).ask('double', 21)).toBe(42)
  supervisor.send({ t: 'ended', life: 'a\nb' })
  expect(await once(shard, 'message')).toEqual([{ t: 'ended', life: 'a\nb' }])
  expect(waiting).toEqual([])
})

it("a shard of an earlier release gets its answers on Node's channel", async () => {
  const { waiting, node } = connect()
  node.emit('message', { t: 'call', id: 7, name: 'double', given: 2 })
  await expect.poll(() => waiting, { interval: 1 }).toEqual([{ t: 'answer', id: 7, result: 4 }])
})

it('half a line of a shard that was killed is ignored', async () => {
  const { up, supervisor } = connect()
  const messages: unknown[] = []
  supervisor.on('message', (message) => messages.push(message))
  up.end('{"t":"one"}\n{"t":"tw')
  await once(up, 'close')
  await new Promise(setImmediate)
  expect(messages).toEqual([{ t: 'one' }])
})
