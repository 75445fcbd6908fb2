/**
 * Plays the recipe for Kubernetes: starts a process for each replica with the arguments of deploy/kubernetes/tickmesh.yaml,
 * and a proxy in place of its Ingress and Service. Each pod has an address of its own: 127.0.0.2, 127.0.0.3 and so on.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import https from 'node:https'
import { join as pathOf } from 'node:path'
import { fileURLToPath } from 'node:url'
import { join, type Room } from '@tickmesh/client'
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { type ArenaShape, arena } from '../../examples/arena/src/game.ts'
import { findServer } from '../../scripts/install/servers.mjs'
import { eventually } from '../../scripts/rigs/eventually.ts'
import { freePorts } from '../../scripts/rigs/free-ports.ts'
import { shareUntilFailure } from '../../scripts/rigs/shared-set-up.ts'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { blockOf, Certificate, RealProxy } from './real-proxy.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const recipe = readFileSync(pathOf(root, 'deploy/kubernetes/tickmesh.yaml'), 'utf8')
const START_MS = 120_000

const browser = { ca: '' }

// The package `ws` opens each secure WebSocket with this function.
const { request } = https
const opening = vi
  .spyOn(https, 'request')
  .mockImplementation((options) => request({ ...(options as https.RequestOptions), ca: browser.ca, family: 4 }))
afterAll(() => opening.mockRestore())

/** Returns what follows `name:` in the recipe. */
function fieldOf(name: string): string {
  const value = new RegExp(`^\\s*${name}: (.*)$`, 'm').exec(recipe)?.[1]
  if (value === undefined) throw new Error(`the recipe has no field "${name}". Update this test.`)
  return value
}

/** The arguments of the container, such as `--port=8081`. */
const recipeArguments = [...recipe.matchAll(/^\s+- "?(--[^\s"]+)"?$/gm)].map(([, argument = '']) => argument)

interface Ports {
  readonly game: number
  readonly cluster: number
  readonly proxy: number
}

class Pod {
  readonly address: string
  printed = ''
  readonly #process: ChildProcess

  constructor(n: number, all: readonly string[], dir: string, ports: Ports) {
    this.address = all[n] ?? ''
    const data = mkdtempSync(pathOf(dir, 'data-'))
    // What differs between a pod and a process of this machine.
    const replaced: readonly (readonly [string | RegExp, string])[] = [
      ['$(POD_NAME)', `tickmesh-${n}`],
      ['$(POD_IP)', this.address],
      ['0.0.0.0', this.address],
      [/[\w.-]+\.svc\.cluster\.local:7946/, all.map((address) => `${address}:${ports.cluster}`).join(',')],
      ['--port=8081', `--port=${ports.game}`],
      ['--cluster-port=7946', `--cluster-port=${ports.cluster}`],
      ['/etc/tickmesh', dir],
      ['/var/lib/tickmesh', data],
      ['game.example', `localhost:${ports.proxy}`],
      [/(--trusted-proxies=).*/, '$1loopback'],
    ]
    const args = recipeArguments.map((argument) =>
      replaced.reduce((text, [from, to]) => text.replace(from, to), argument),
    )
    const shard = pathOf(root, 'examples/arena/src/shard.ts')
    this.#process = spawn(process.execPath, [...SOURCE_FLAGS, shard, ...args], {
      env: { ...process.env, NODE_ENV: 'production', TICKMESH_TRUST_LOOPBACK: 'true', TICKMESH_ZONE: `node-${n % 3}` },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    for (const stream of [this.#process.stdout, this.#process.stderr])
      stream?.on('data', (chunk: Buffer) => {
        this.printed += chunk.toString('utf8')
      })
    process.once('exit', this.#kill)
  }

  readonly #kill = (): void => void this.#process.kill('SIGKILL')

  async isReady(port: number): Promise<boolean> {
    if (this.#process.exitCode !== null) throw new Error(`a shard ended. It printed:\n${this.printed}`)
    const answer = await fetch(`http://${this.address}:${port}/readyz`).catch(() => undefined)
    return answer?.status === 200
  }

  async metric(name: string, port: number): Promise<number> {
    const text = await (await fetch(`http://${this.address}:${port}/metrics`)).text()
    return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(text)?.[1])
  }

  async stop(): Promise<void> {
    process.off('exit', this.#kill)
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return
    const gone = new Promise((resolve) => this.#process.once('exit', resolve))
    this.#process.kill('SIGTERM')
    await gone
  }
}

describe.skipIf(findServer('nginx') === undefined)('the recipe for Kubernetes', () => {
  let certificate: Certificate
  const pods: Pod[] = []
  let proxy: RealProxy
  let ports: Ports

  shareUntilFailure(
    async () => {
      certificate = new Certificate()
      browser.ca = certificate.text
      const [game = 0, cluster = 0, port = 0] = await freePorts(3)
      writeFileSync(pathOf(certificate.dir, 'cluster.key'), randomBytes(32).toString('base64'), { mode: 0o600 })
      const addresses = Array.from({ length: Number(fieldOf('replicas')) }, (_, n) => `127.0.0.${n + 2}`)
      ports = { game, cluster, proxy: port }
      for (const n of addresses.keys()) pods.push(new Pod(n, addresses, certificate.dir, ports))
      for (const pod of pods) {
        let isReady = false
        while (!isReady) {
          isReady = await pod.isReady(game)
          if (!isReady) await new Promise((resolve) => setTimeout(resolve, 200))
        }
      }
      const places = addresses.map((address) => `${address}:${game}` as const)
      proxy = new RealProxy('nginx', certificate.dir, port, places, blockOf('nginx').replace('/boats/', '/'))
    },
    async () => {
      await Promise.all(pods.splice(0).map((pod) => pod.stop()))
      await proxy?.stop()
      certificate.remove()
    },
    START_MS,
  )

  it('lets players meet in rooms of all shards, whichever shard the Service gives them', {
    timeout: 120_000,
  }, async () => {
    const url = `wss://localhost:${proxy.port}/tickmesh`
    const sample = () => ({ move: { x: 0, y: 0 } })
    // On a busy machine, nginx may not listen yet.
    const retryMs = 20_000
    for (let n = 0; n < 6; n++) {
      const players: Room<ArenaShape>[] = []
      for (let seat = 0; seat < 3; seat++) players.push(await join(arena, url, { room: `room-${n}`, sample, retryMs }))
      await eventually('three players to see each other', () => players.every((player) => player.players.size === 3))
      expect(players.map((player) => player.url)).toEqual([url, url, url])
      await Promise.all(players.map((player) => player.leave()))
    }
    for (const pod of pods) expect(pod.printed).not.toContain('proxy-hides-players')
  })

  it('loses no match when the autoscaler removes a pod, whose name returns with an empty volume', {
    timeout: 240_000,
  }, async () => {
    const url = `wss://localhost:${proxy.port}/tickmesh`
    const addresses = [...pods.map(({ address }) => address), '127.0.0.5']
    const patience = { timeout: 60_000, interval: 200 }
    const players: Room<ArenaShape>[] = []
    onTestFinished(async () => void (await Promise.all(players.map((player) => player.leave()))))
    // A player who stands still would be idle, and get no snapshots.
    const options = { sample: () => ({ move: { x: Math.sin(performance.now() / 300), y: 0 } }), retryMs: 20_000 }
    for (const round of [1, 2]) {
      const added = new Pod(3, addresses, certificate.dir, ports)
      onTestFinished(() => added.stop())
      await expect.poll(() => added.isReady(ports.game), patience).toBe(true)
      while ((await added.metric('tickmesh_players', ports.game)) === 0)
        players.push(await join(arena, url, { ...options, room: `scaled-${round}-${players.length}` }))
      expect(await added.metric('tickmesh_players', ports.game)).toBeGreaterThan(0)
      expect(await added.metric('tickmesh_busy_ratio', ports.game)).toBeGreaterThan(0)
      await added.stop()
      const bytes = players.map(({ stats }) => stats.bytesIn)
      const states = () =>
        players.map(({ stats, connection }, at) => [stats.bytesIn > (bytes[at] ?? 0) + 500, connection.state])
      await expect.poll(states, patience).toEqual(players.map(() => [true, 'connected']))
      await expect.poll(() => pods[0]?.metric('tickmesh_cluster_members', ports.game), patience).toBe(3)
    }
    const takeovers = await Promise.all(pods.map((pod) => pod.metric('tickmesh_cluster_takeovers_total', ports.game)))
    expect(takeovers).toEqual([0, 0, 0])
  })
})
