/** Tests what a server tells Agones, against a stand-in for the sidecar. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { type LogLine, readSettings, serve } from '../../src/index.ts'
import { Agones } from '../../src/operations/agones/agones.ts'
import { walkerRules, walkers } from '../test-game.ts'
import { type Fault, StandInSidecar } from './fake-sidecar.ts'
import { SocketPeer } from './socket-peer.ts'

async function start(flags: string) {
  const events: string[] = []
  const log = ({ event }: LogLine): void => void (event.startsWith('agones') && events.push(event))
  const options = readSettings(flags.split(' '), {}, { host: '127.0.0.1', roomIdleMs: 0, log })
  const server = await serve(walkers, walkerRules, options)
  onTestFinished(() => server.close())
  return { server, events }
}

/** Reports of an empty server, in quick rounds. */
function report({ port }: StandInSidecar) {
  const events: string[] = []
  const agones = new Agones({ port }, undefined, ({ event }) => events.push(event))
  agones.start(() => ({ isReady: true, isInUse: false }), 5)
  return { agones, events }
}

it('a server is ready, allocated while it has a player, ready again, and done after its drain', async () => {
  const sidecar = await new StandInSidecar().listen()
  vi.stubEnv('AGONES_SDK_HTTP_PORT', String(sidecar.port))
  onTestFinished(() => void vi.unstubAllEnvs())
  const { server, events } = await start('--agones --agones-idle-ms 0')
  await sidecar.reaches('Ready')
  const first = await SocketPeer.join(server.url, walkers)
  await sidecar.reaches('Allocated')
  first.say({ t: 'leave' })
  await sidecar.reaches('Ready')
  const second = await SocketPeer.join(server.url, walkers)
  const drained = server.drain({ timeoutMs: 60_000 })
  await sidecar.reaches('Allocated')
  await sidecar.pings(1)
  expect(sidecar.state).toBe('Allocated')
  second.say({ t: 'leave' })
  await drained
  expect(sidecar.states).toEqual(['Ready', 'Allocated', 'Ready', 'Allocated', 'Shutdown'])
  expect(events).toEqual([])
}, 30_000)

it('a shard without a lease is healthy, but not ready', { tags: ['long'], timeout: 30_000 }, async () => {
  const sidecar = await new StandInSidecar().listen()
  await start(`--agones-port ${sidecar.port} --cluster boats --cluster-port 0 --name a --found a,b,c`)
  await sidecar.pings(2)
  expect(sidecar.states).toEqual([])
})

it('a sidecar that hangs keeps nobody from playing, nor the server from stopping', {
  tags: ['long'],
  timeout: 30_000,
}, async () => {
  const sidecar = await new StandInSidecar().listen()
  sidecar.fault = 'hangs'
  const { server, events } = await start(`--agones-port ${sidecar.port}`)
  const peer = await SocketPeer.join(server.url, walkers)
  await sidecar.pings(1)
  await peer.frames(5)
  expect(server.stats.players).toBe(1)
  await server.close()
  expect(events).toEqual(['agones-away'])
  expect(sidecar.paths.at(-1)).toBe('/shutdown')
})

it.each<Fault>(['refuses', 'hangs up', 'talks nonsense'])('a sidecar that %s is logged once', async (fault) => {
  const sidecar = await new StandInSidecar().listen()
  sidecar.fault = fault
  const { agones, events } = report(sidecar)
  await sidecar.pings(4)
  sidecar.fault = undefined
  await sidecar.pings(3)
  await agones.stop()
  expect(events).toEqual(['agones-away', 'agones-back'])
  expect(sidecar.states).toEqual(['Ready', 'Shutdown'])
})

it('a sidecar that starts late learns that the server is ready', async () => {
  const sidecar = await new StandInSidecar().listen()
  sidecar.close()
  const { agones, events } = report(sidecar)
  await vi.waitUntil(() => events.length > 0, 5_000)
  await sidecar.listen()
  await sidecar.pings(3)
  await agones.stop()
  expect(events).toEqual(['agones-away', 'agones-back'])
  expect(sidecar.states).toEqual(['Ready', 'Shutdown'])
})

it('a server that never started does not ask Agones to delete it', async () => {
  const sidecar = await new StandInSidecar().listen()
  await new Agones({ port: sidecar.port }, undefined, () => {}).stop()
  expect(sidecar.paths).toEqual([])
})

it('a server guesses no port for the sidecar, and the variable alone does not turn Agones on', () => {
  expect(() => new Agones({}, undefined, () => {})).toThrow('AGONES_SDK_HTTP_PORT is not set')
  expect(() => new Agones({}, 'http', () => {})).toThrow('AGONES_SDK_HTTP_PORT is http')
  expect(readSettings([], { AGONES_SDK_HTTP_PORT: '1' })).toEqual({})
})
