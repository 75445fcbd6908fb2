/** Sends SQL to PostgreSQL by the optional package `pg`. Its pool is not used, since that cannot abort a request. */
import { Socket } from 'node:net'
import { NetError } from '@tickmesh/shared'
import type { Client, ClientConfig, QueryResult } from 'pg'
import { addCommand } from '../platform/package-manager.ts'
import { cancelStatement } from './postgres-cancel.ts'
import { isInPrivateNetwork, keepInPrivateNetwork } from './private-network.ts'
import { readStoreTls, type StoreTls } from './store-tls.ts'

export interface Pg {
  readonly Client: new (config: ClientConfig) => Client
  escapeLiteral(text: string): string
}

/** The package is optional. The comment tells that to webpack and Turbopack, and the `catch` to esbuild. */
const importPg = () => import(/* webpackIgnore: true */ 'pg').catch((error: unknown) => Promise.reject(error))

/** Rejects with BAD_STATE if `pg` is missing. */
export async function loadPg(load: () => Promise<{ default: Pg }> = importPg): Promise<Pg> {
  try {
    return (await load()).default
  } catch (error) {
    const cause = error instanceof Error ? error.message : error
    const problem = `An authority in PostgreSQL needs the package pg, which cannot be loaded (${cause}).`
    throw new NetError('BAD_STATE', problem, `Run: ${addCommand('pg')}`)
  }
}

export interface PostgresTls extends StoreTls {
  /** `prefer` acts like `verify`, except in a private network. There it takes any certificate, or no TLS. */
  readonly mode: 'verify' | 'no-verify' | 'prefer'
}

/** With these errors, a server says that it takes this user only without TLS, if at all. */
const WITHOUT_TLS = /does not support SSL|pg_hba\.conf|SSL routines/

/** Some serverless databases do not sleep while a connection is open. Others close it without a word when they do. */
const IDLE_MS = 10_000

interface Connection {
  readonly client: Client
  readonly socket: Socket
  isConnected?: boolean
  idleTimer?: NodeJS.Timeout
}

/** Each request has a connection to itself. Some are kept for 10 s, and do not keep the process alive. */
export class PostgresConnections {
  readonly #pg: Pg
  readonly #config: ClientConfig
  readonly #tls: PostgresTls | undefined
  readonly #needsBinding: boolean
  readonly #open = new Set<Connection>()
  readonly #idle = new Set<Connection>()
  readonly #maxIdle: number

  constructor(pg: Pg, config: ClientConfig, tls: PostgresTls | undefined, needsBinding: boolean, maxIdle: number) {
    this.#maxIdle = maxIdle
    this.#needsBinding = needsBinding
    this.#pg = pg
    this.#config = config
    this.#tls = tls
  }

  /**
   * Sends the statements in one message, so they are one transaction, and a client that is cut off holds no lock.
   * Returns the result of the last statement, after the commit. Only a single statement can have `values`.
   * If `signal` aborts, it rejects at once, and cancels the statement in the database.
   */
  async run(statements: readonly string[], signal: AbortSignal, values?: unknown[]): Promise<QueryResult | undefined> {
    const connection = await this.#take(signal)
    let abort = (): void => {}
    try {
      const results = await new Promise<QueryResult>((resolve, reject) => {
        signal.throwIfAborted()
        abort = () => reject(signal.reason)
        signal.addEventListener('abort', abort)
        connection.socket.ref()
        connection.client.query(statements.join('; '), values).then(resolve, reject)
      })
      this.#keep(connection)
      // For several statements, pg returns an array.
      return [results].flat().at(-1)
    } catch (error) {
      if (signal.aborted) this.#cancel(connection)
      else this.#drop(connection)
      throw error
    } finally {
      signal.removeEventListener('abort', abort)
    }
  }

  /** A pooler forgets a connection's statement when it closes. So it stays open, but unused, until that is cancelled. */
  #cancel(connection: Connection): void {
    const { client, socket } = connection
    connection.isConnected = false
    socket.unref()
    void cancelStatement(client, socket, `${client.host}/.s.PGSQL.${client.port}`).then(() => this.#drop(connection))
  }

  /** How many connections are idle or in use. */
  get connected(): number {
    return [...this.#open].filter(({ isConnected }) => isConnected).length
  }

  /** Opens another connection, and keeps it for a later request. */
  async add(signal: AbortSignal): Promise<void> {
    this.#keep(await this.#dial(signal))
  }

  /** Gives a connection for a transaction of several messages. It ends with `close`. */
  async session(signal: AbortSignal): Promise<Client> {
    const { client, socket } = await this.#take(signal)
    socket.ref()
    return client
  }

  close(): void {
    // Without this goodbye, PostgreSQL may log a broken connection.
    for (const { client } of this.#idle) void client.end()
    for (const connection of this.#open) this.#drop(connection)
  }

  async #take(signal: AbortSignal): Promise<Connection> {
    signal.throwIfAborted()
    const [kept] = this.#idle
    clearTimeout(kept?.idleTimer)
    if (kept !== undefined && this.#idle.delete(kept)) return kept
    return this.#dial(signal)
  }

  async #dial(signal: AbortSignal): Promise<Connection> {
    const tls = this.#tls
    if (tls === undefined) return this.#connect(new Socket(), false, signal)
    const socket = new Socket()
    const unchecked = { rejectUnauthorized: false }
    const ssl = { host: this.#config.host, ...(await readStoreTls(tls)), ...(tls.mode === 'no-verify' && unchecked) }
    if (tls.mode !== 'prefer') return this.#connect(socket, ssl, signal)
    let isPrivate = false
    socket.once('connect', () => {
      isPrivate = isInPrivateNetwork(socket)
      // pg reads `ssl` when the handshake begins, which is after this event.
      if (isPrivate) Object.assign(ssl, unchecked)
    })
    return this.#connect(socket, ssl, signal).catch((error: Error) => {
      if (!isPrivate || !WITHOUT_TLS.test(String(error))) throw error
      // The host's name may lead to another address this time.
      const plain = keepInPrivateNetwork(new Socket(), () => error)
      return this.#connect(plain, false, signal)
    })
  }

  async #connect(socket: Socket, ssl: NonNullable<ClientConfig['ssl']>, signal: AbortSignal): Promise<Connection> {
    signal.throwIfAborted()
    const connection = this.#create(socket, { ...this.#config, ssl })
    const abort = () => this.#drop(connection)
    signal.addEventListener('abort', abort)
    try {
      await (this.#needsBinding ? connectBound(connection.client) : connection.client.connect())
      connection.isConnected = true
      return connection
    } catch (error) {
      abort()
      throw error
    } finally {
      signal.removeEventListener('abort', abort)
    }
  }

  #create(socket: Socket, config: ClientConfig): Connection {
    const connection: Connection = { socket, client: new this.#pg.Client({ ...config, stream: () => socket }) }
    // pg emits this if an idle connection breaks. Without a listener, that would end the process.
    connection.client.on('error', () => this.#drop(connection))
    this.#open.add(connection)
    return connection
  }

  #keep(connection: Connection): void {
    if (this.#idle.size < this.#maxIdle && this.#open.has(connection)) {
      connection.socket.unref()
      this.#idle.add(connection)
      connection.idleTimer = setTimeout(() => {
        void connection.client.end()
        this.#drop(connection)
      }, IDLE_MS).unref()
    } else this.#drop(connection)
  }

  #drop(connection: Connection): void {
    clearTimeout(connection.idleTimer)
    this.#idle.delete(connection)
    this.#open.delete(connection)
    connection.socket.destroy()
  }
}

/**
 * Connects as `channel_binding=require` demands. pg only prefers channel binding, so this ends every other kind of login
 * before pg sends the password.
 */
async function connectBound(client: Client): Promise<void> {
  if (!('enableChannelBinding' in client))
    throw new NetError('BAD_STATE', 'This version of pg knows no channel binding.', `Run: ${addCommand('pg@latest')}`)
  const { connection } = client
  let isBound = false
  const refuse = (): void => {
    connection.stream.destroy()
    const problem = "The authority's URL has channel_binding=require, but PostgreSQL offers a login without it."
    const remedy = 'Set scram-sha-256 for this user in pg_hba.conf, or write channel_binding=prefer.'
    connection.emit('error', new NetError('CONNECT_FAILED', problem, remedy))
  }
  connection.on('authenticationCleartextPassword', refuse).on('authenticationMD5Password', refuse)
  connection.on('authenticationSASL', ({ mechanisms }: { mechanisms: readonly string[] }) => {
    if (!mechanisms.includes('SCRAM-SHA-256-PLUS')) refuse()
  })
  // pg checks the server's proof in this message, and fails if the proof is wrong.
  connection.on('authenticationSASLFinal', () => {
    isBound = true
  })
  connection.once('readyForQuery', () => isBound || refuse())
  await client.connect()
}
