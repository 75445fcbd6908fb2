/** Starts and controls the process of one shard. If the supervisor dies, the shard ends, too, even while it hangs. */

import { type ChildProcess, fork } from 'node:child_process'
import { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import type { Variables } from '@tickmesh/server'
import { LineChannel } from '@tickmesh/server/internal'
import { messageOf } from '@tickmesh/shared/internal'
import { killOnParentExit } from '../processes/kill-on-parent-exit.ts'
import { ProcessRpc } from '../processes/process-rpc.ts'
import { type Build, foldersOf } from './build-copies.ts'
import {
  PIPE_FD,
  type ShardCalls,
  type ShardHeartbeat,
  type ShardMessage,
  type ShardReport,
  type ShardRole,
  SUPERVISED,
  type SupervisorCalls,
  type SupervisorMessage,
} from './ipc-messages.ts'
import { handleOf, type SocketHandle } from './socket-handle.ts'

/** After its drain, a shard has this long to leave the cluster. Then it is killed. */
const LEAVE_MS = 15_000
/** These flags of Node would make each shard open the same port, or watch files. */
const NOT_INHERITED = /^--(inspect|watch)/

/** `left`: the shard was asked to drain or stop, and did so without an error. `dead`: it ended in any other way. */
export type ShardState = 'starting' | 'running' | 'frozen' | 'draining' | 'stopping' | 'left' | 'dead'

export interface ShardRow {
  readonly name: string
  readonly pid: number | undefined
  readonly state: ShardState
  /** The newest report; undefined before the shard listens. */
  readonly report: ShardReport | undefined
}

export interface Launch extends Partial<Pick<ShardRole, 'usesAuthority' | 'sharing' | 'trial' | 'scratchDatabase'>> {
  /** The flags of `tickmesh start`. */
  readonly args: readonly string[]
  /** Secrets belong here, because other users can see a process's arguments. */
  readonly variables?: Variables
}

export interface ShardOwner {
  readonly calls: Partial<SupervisorCalls>
  ended(shard: ShardProcess): void
  /** Gets the output of a shard with a port of its own. Other shards write to the supervisor's output. */
  said(line: string): void
}

export class ShardProcess {
  readonly number: number
  readonly name: string
  readonly build: Build
  readonly calls: ProcessRpc<ShardCalls>
  pulse: ShardHeartbeat | undefined
  report: ShardReport | undefined
  /** Why the shard could not start. */
  problem: string | undefined
  readonly #child: ChildProcess
  readonly #control: LineChannel | ChildProcess
  readonly #ended: Promise<void>
  /** Connections that wait to be handed over. */
  readonly #unsent = new Set<Socket>()
  /** Node keeps the newest connection open until the shard confirms it: for ever, if the shard dies first. */
  #lastSent: SocketHandle | undefined
  #pulseMs = performance.now()
  #wish: 'running' | 'draining' | 'stopping' = 'running'
  #isFrozen = false
  #isGone = false

  constructor(
    number: number,
    build: Build,
    { args, variables, usesAuthority = false, trial, sharing, scratchDatabase }: Launch,
    owner: ShardOwner,
  ) {
    this.number = number
    this.name = `shard-${number}`
    this.build = build
    const operatorKey = process.env.TICKMESH_CLUSTER_KEY ?? null
    const role: ShardRole = {
      number,
      build: foldersOf(build),
      usesAuthority,
      trial,
      sharing,
      scratchDatabase,
      operatorKey,
    }
    const output = sharing === undefined ? 'pipe' : 'inherit'
    const child = fork(build.program, ['start', ...args], {
      cwd: build.folder,
      execArgv: process.execArgv.filter((flag) => !NOT_INHERITED.test(flag)),
      env: { ...process.env, ...variables, [SUPERVISED]: JSON.stringify(role) },
      // The shard gets its own process group, so that Ctrl-C only reaches the supervisor.
      detached: process.platform !== 'win32',
      stdio: ['ignore', output, output, 'ipc', sharing === undefined ? 'ignore' : 'pipe'],
    })
    this.#child = child
    const pipe = child.stdio?.[PIPE_FD]
    this.#control = pipe instanceof Socket ? new LineChannel(pipe) : child
    this.calls = new ProcessRpc(this.#control, owner.calls, messageOf)
    for (const input of [child.stdout, child.stderr])
      if (input) createInterface({ input }).on('line', (line) => line !== '' && owner.said(line))
    child.on('message', (message: ShardMessage) => this.#receive(message))
    killOnParentExit(child, 'KILL')
    this.#ended = new Promise<void>((resolve) => {
      child.once('exit', () => resolve())
      child.on('error', ({ message }) => {
        if (child.pid !== undefined) return
        this.problem = message
        resolve()
      })
    }).then(() => {
      this.#isGone = true
      for (const socket of this.#unsent) socket.destroy()
      this.#lastSent?.close()
      owner.ended(this)
    })
  }

  #receive(message: ShardMessage): void {
    if (message?.t === 'report') this.report = message
    else if (message?.t === 'failed') this.problem = message.problem
    else if (message?.t === 'pulse') {
      this.pulse = message
      this.#pulseMs = performance.now()
    }
  }

  get row(): ShardRow {
    return { name: this.name, pid: this.#child.pid, state: this.state, report: this.report }
  }

  get state(): ShardState {
    if (this.#isGone) return this.#wish !== 'running' && this.#child.exitCode === 0 ? 'left' : 'dead'
    if (this.#isFrozen) return 'frozen'
    return this.pulse === undefined ? 'starting' : this.#wish
  }

  get isGone(): boolean {
    return this.#isGone
  }

  /** Whether the shard is in the cluster, and takes new players. */
  get isReady(): boolean {
    return this.state === 'running' && this.pulse?.hasLease === true
  }

  /** The time since its last pulse, or since its start. */
  get silentMs(): number {
    return performance.now() - this.#pulseMs
  }

  /** How the process has ended, such as `SIGKILL`. */
  get ending(): string {
    return this.#child.signalCode ?? `exit code ${this.#child.exitCode}`
  }

  /** With a socket, the connection belongs to the shard from then on. */
  tell(message: SupervisorMessage, socket?: Socket): void {
    if (this.#isGone || !this.#child.connected) return void socket?.destroy()
    // The shard reads connections and `trouble` from Node's channel.
    if (message.t === 'ended' || message.t === 'drain' || message.t === 'active')
      return void this.#control.send(message, () => {})
    if (socket !== undefined) this.#unsent.add(socket)
    const handle = handleOf(socket)
    this.#child.send(message, socket, () => {
      this.#lastSent = handle ?? this.#lastSent
      if (socket !== undefined && this.#unsent.delete(socket)) socket.destroy()
    })
  }

  /** Resolves when the process has ended. */
  kill(): Promise<void> {
    if (this.#child.pid !== undefined) this.#child.kill('SIGKILL')
    return this.#ended
  }

  /** Pauses the process, as a debugger does; a second call lets it continue. */
  toggleFreeze(): void {
    this.#isFrozen = !this.#isFrozen
    this.#child.kill(this.#isFrozen ? 'SIGSTOP' : 'SIGCONT')
  }

  /** Lets the shard give its matches away, and end. Resolves with false if it took too long, and was killed. */
  async drain(wish: 'draining' | 'stopping', timeoutMs: number | undefined): Promise<boolean> {
    const { pulse } = this
    if (this.#isGone || pulse === undefined) return this.kill().then(() => true)
    if (this.#isFrozen) this.toggleFreeze()
    this.#wish = wish
    this.tell({ t: 'drain', timeoutMs, allStop: wish === 'stopping' })
    let isInTime = true
    const giveUp = setTimeout(
      () => {
        isInTime = false
        void this.kill()
      },
      (timeoutMs ?? pulse.drainMs) + LEAVE_MS,
    )
    await this.#ended
    clearTimeout(giveUp)
    return isInTime
  }
}
