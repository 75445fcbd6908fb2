/** Checks the right for an action, runs it on the shards where it belongs, and records it if it changes something. */
import { NetError, type NetErrorCode } from '@tickmesh/shared'
import { isRecord } from '@tickmesh/shared/internal'
import type { Member } from '../../core/membership.ts'
import { failureLine } from '../../log/game-error-log-line.ts'
import { type ConsoleRpc, MAX_ANSWER_BYTES } from '../../shard/console-rpc.ts'
import type { ServerCluster } from '../../shard/options.ts'
import type { Action, Actions, Args, ConsoleParts, ShardAnswer } from './admin-action.ts'
import type { ConsoleTokens, Operator } from './console-tokens.ts'

export interface ConsoleShard {
  readonly operator: Pick<ServerCluster, 'name' | 'locate'>
  readonly calls: Pick<ConsoleRpc, 'ask' | 'others'>
}

interface Asked {
  readonly name: string
  readonly args: Args
  readonly operator: Operator
}

type Reply = { readonly result: unknown } | { readonly code: NetErrorCode; readonly message: string }

export class AdminActionRunner {
  readonly #actions: Actions
  readonly #parts: ConsoleParts
  readonly #shard: ConsoleShard | undefined

  constructor(actions: Actions, parts: ConsoleParts, shard: ConsoleShard | undefined) {
    this.#actions = actions
    this.#parts = parts
    this.#shard = shard
  }

  /** Rejects only with a NetError. */
  async run(asked: Asked): Promise<unknown> {
    const action = this.#allowed(asked)
    try {
      const result = await this.#route(action, asked)
      await this.#record(action, asked, action.at === 'all' ? errorsOf(result as ShardAnswer[]) : '', result)
      return result
    } catch (thrown) {
      const error = this.#explained(asked.name, thrown)
      await this.#record(action, asked, error.text)
      throw error
    }
  }

  /** Answers another shard. Each shard checks the token itself, because a cluster without a key lets all local programs in. */
  async answer(call: unknown, tokens: ConsoleTokens): Promise<Reply> {
    try {
      if (!isRecord(call)) throw new NetError('BAD_ARGUMENT', 'the call of another shard is no object.')
      const { name, args, token } = call
      const operator = tokens.operatorOf(String(token))
      if (operator === undefined)
        throw new NetError('BAD_STATE', `${this.#here} does not know your token.`, 'Give all shards the same tokens.')
      const asked = { name: String(name), args: isRecord(args) ? args : {}, operator }
      const reply = { result: await this.#runHere(this.#allowed(asked), asked) }
      boundedJson(reply)
      return reply
    } catch (error) {
      return this.#explained('of another shard', error).reason
    }
  }

  get #here(): string {
    return this.#shard === undefined ? 'this server' : `the shard ${this.#shard.operator.name}`
  }

  #allowed({ name, operator }: Asked): Action {
    const action = Object.hasOwn(this.#actions, name) ? this.#actions[name] : undefined
    if (action === undefined)
      throw new NetError('BAD_ARGUMENT', `${this.#here} has no action "${name}".`, 'Reload the console.')
    if (operator.rights.includes(action.needs)) return action
    const remedy =
      action.needs === 'dev' ? 'It works only under "tickmesh dev".' : `Use one of --console-${action.needs}-tokens.`
    throw new NetError('REQUEST_REFUSED', `your token does not allow "${name}".`, remedy)
  }

  async #route(action: Action, asked: Asked): Promise<unknown> {
    if (action.at === 'all') return this.#runOnAll(action, asked)
    const owner = action.at === undefined ? undefined : await this.#ownerOf(roomOf(asked.args))
    return owner === undefined ? this.#runHere(action, asked) : this.#runThere(owner, asked)
  }

  /** Undefined unless another shard runs the room. */
  async #ownerOf(room: string): Promise<Member | undefined> {
    if (this.#shard === undefined || this.#parts.host.runner.rooms.has(room)) return undefined
    const found = await this.#shard.operator.locate(room)
    if (found.kind !== 'there' && found.kind !== 'unknown') return undefined
    const owner = this.#shard.calls
      .others()
      .find((member) => found.kind === 'there' && member.life === found.place.owner)
    if (owner !== undefined) return owner
    const why = found.kind === 'unknown' ? found.why : 'its shard has left'
    throw new NetError('NOT_READY', `the room "${room}" cannot be reached now: ${why}.`, 'Try again in a second.')
  }

  #runOnAll(action: Action, asked: Asked): Promise<ShardAnswer[]> {
    const answerOf = (shard: string, run: Promise<unknown>): Promise<ShardAnswer> =>
      run.then(
        (result) => ({ shard, result }),
        (error: unknown) => ({ shard, error: this.#explained(asked.name, error).text }),
      )
    const others = (this.#shard?.calls.others() ?? []).map((other) =>
      answerOf(other.name, this.#runThere(other, asked)),
    )
    return Promise.all([answerOf(this.#shard?.operator.name ?? '', this.#runHere(action, asked)), ...others]).then(
      (answers) => answers.sort((a, b) => a.shard.localeCompare(b.shard, 'en', { numeric: true })),
    )
  }

  async #runHere(action: Action, { args, operator }: Asked): Promise<unknown> {
    const call = (name: string, more: Args) => this.run({ name, args: more, operator })
    const context = { ...this.#parts, who: operator.name, call }
    if (action.at !== 'room') return (await action.run(args, context)) ?? null
    await this.#parts.keeper?.resumeStored(roomOf(args))
    const room = this.#parts.host.runner.roomNamed(roomOf(args))
    if (room !== undefined) return (await action.run(args, { ...context, room })) ?? null
    const remedy = 'It has ended, or it is moving to another shard.'
    throw new NetError('ROOM_NOT_FOUND', `the room "${args.room}" does not run.`, remedy)
  }

  async #runThere(member: Member, { name, args, operator }: Asked): Promise<unknown> {
    const reply = (await this.#shard?.calls.ask(member, { name, args, token: operator.token })) as Reply
    if ('result' in reply) return reply.result
    throw new NetError(reply.code, reply.message)
  }

  async #record(action: Action, { name, args, operator }: Asked, failure: string, result?: unknown): Promise<void> {
    if (action.needs === 'read' || action.isRecorded) return
    const detail = `${failure === '' ? '' : `failed: ${failure} `}${JSON.stringify(args)}`
    const account = isRecord(result) && typeof result.account === 'string' ? result.account : undefined
    await this.#parts.record.add({ by: operator.name, action: name, account, detail })
  }

  #explained(name: string, error: unknown): NetError {
    if (error instanceof NetError) return error
    this.#parts.log(failureLine('console-failed', `the console's action ${name} failed. The cause`, error, {}))
    return new NetError('INTERNAL', `the action failed on ${this.#here}.`, 'Its log says why.')
  }
}

/** Throws BAD_ARGUMENT unless the text is a JSON object. */
export function argsOf(text: string): Args {
  try {
    const args: unknown = JSON.parse(text)
    if (isRecord(args)) return args
  } catch {
    // The parser's own error would quote the text, which may have a token.
  }
  throw new NetError('BAD_ARGUMENT', 'the body of the request is no JSON object.', 'Send at least {}.')
}

export function boundedJson(answer: unknown): string {
  const json = JSON.stringify(answer)
  if (Buffer.byteLength(json) <= MAX_ANSWER_BYTES) return json
  throw new NetError('TOO_LARGE', `the answer has more than ${MAX_ANSWER_BYTES} bytes.`, 'Ask for less.')
}

function roomOf({ room }: Args): string {
  if (typeof room === 'string') return room
  throw new NetError('BAD_ARGUMENT', 'the action names no room.', 'Pass the id of one as "room".')
}

function errorsOf(answers: readonly ShardAnswer[]): string {
  return answers.flatMap(({ error }) => error ?? []).join(' ')
}
