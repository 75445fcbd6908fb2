import { once } from 'node:events'
import { duplexPair } from 'node:stream'
import { expect, it } from 'vitest'
import { ProcessRpc } from '../../src/processes/process-rpc.ts'
import { ControlChannel } from '../../src/supervisor/control-channel.ts'

function connect() {
  const [near, pipe] = duplexPair()
  const supervisor = new ControlChannel(near)
  new ProcessRpc(supervisor, { double: (value: number) => 2 * value }, String)
  return { near, supervisor, pipe }
}

it('calls, answers and orders pass through the pipe', async () => {
  const { supervisor, pipe } = connect()
  const shard = new ControlChannel(pipe)
  expect(await new ProcessRpc<{ double(value: number): number }>(shard, {}, String).ask('double', 21)).toBe(42)
  supervisor.send({ t: 'ended', life: 'a\nb' }, () => {})
  expect(await once(shard, 'message')).toEqual([{ t: 'ended', life: 'a\nb' }])
})

it('half a line of a shard that was killed is ignored', async () => {
  const { near, supervisor, pipe } = connect()
  const messages: unknown[] = []
  supervisor.on('message', (message) => messages.push(message))
  pipe.end('{"t":"one"}\n{"t":"tw')
  await once(near, 'end')
  await new Promise(setImmediate)
  expect(messages).toEqual([{ t: 'one' }])
})
