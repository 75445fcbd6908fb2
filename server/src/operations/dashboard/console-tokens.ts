/** The tokens that open the console, and the operator that each stands for. No error here shows a token. */
import { createHash } from 'node:crypto'
import { NetError } from '@tickmesh/shared'
import { MIN_TOKEN_LENGTH } from '../protected-route.ts'
import type { Permission } from './admin-action.ts'

interface NamedToken {
  /** Stands in the record of actions: up to 40 letters, digits and `._@-`. */
  readonly name: string
  /** At least 16 random ASCII characters, without spaces. */
  readonly token: string
}

export interface ConsoleOptions {
  /** Tokens that see everything, also hidden fields and saves, and change nothing. */
  readonly readTokens?: readonly NamedToken[]
  /** Tokens that may also kick, ban, and change saves. */
  readonly changeTokens?: readonly NamedToken[]
  /**
   * Each room always keeps its last 30 s, which costs CPU time. On under `tickmesh dev`. Otherwise a room keeps them only
   * while the console shows it.
   */
  readonly past?: boolean
}

export interface Operator {
  readonly name: string
  readonly rights: readonly Permission[]
  /** Other shards check it again. */
  readonly token: string
}

const KINDS = [
  ['readTokens', ['read']],
  ['changeTokens', ['read', 'change']],
] as const

export class ConsoleTokens {
  /** By hash, so that the time of a search does not reveal how much of a wrong token is right. */
  readonly #operators = new Map<string, Operator>()

  /** Throws BAD_ARGUMENT for a token or name that cannot be used. */
  constructor(options: ConsoleOptions = {}) {
    for (const [kind, rights] of KINDS) {
      const list = options[kind] ?? []
      if (!Array.isArray(list)) refuse(`console.${kind} is no list.`, 'Write [{ name, token }].')
      for (const [at, entry] of list.entries()) this.#add(`entry ${at + 1} of console.${kind}`, { ...entry, rights })
    }
  }

  get isEmpty(): boolean {
    return this.#operators.size === 0
  }

  operatorOf(token: string): Operator | undefined {
    return this.#operators.get(hashOf(token))
  }

  #add(entry: string, operator: Operator): void {
    const { name, token } = operator
    if (typeof name !== 'string' || !/^[\p{L}\p{N}._@-]{1,40}$/u.test(name))
      refuse(`${entry} has no usable name.`, 'Name its owner with up to 40 letters, digits and ._@-.')
    if (typeof token !== 'string' || !/^[!-~]+$/.test(token) || token.length < MIN_TOKEN_LENGTH)
      refuse(
        `${entry} has no usable token.`,
        `Use at least ${MIN_TOKEN_LENGTH} random ASCII characters without spaces, such as those of "openssl rand -hex 16".`,
      )
    if (this.operatorOf(token) !== undefined)
      refuse(`${entry} has the token of an earlier entry.`, 'Give each its own. A token that changes can also read.')
    this.#operators.set(hashOf(token), operator)
  }
}

function hashOf(token: string): string {
  return createHash('sha256').update(token).digest('base64')
}

function refuse(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', problem, remedy)
}
