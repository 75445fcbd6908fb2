/**
 * Gives a listener its renewed certificate, and warns before the served one expires. It compares the files' contents, so it
 * also follows swapped symbolic links, which file watchers miss.
 */
import { X509Certificate } from 'node:crypto'
import { messageOf } from '@tickmesh/shared/internal'
import type { Log } from '../log/log-line.ts'
import type { Listener, TlsFiles, TlsPair } from './listener.ts'
import { readTlsFiles } from './tls-files.ts'

const CHECK_EVERY_MS = 2_000
const DAY_MS = 86_400_000

export class CertificateRenewal {
  readonly #files: TlsFiles
  readonly #log: Log
  #served: Certificate
  /** What the previous check has found: the files' text, or why they are unusable. */
  #found = ''
  /** A line is repeated once a day. */
  readonly #logged = new Map<string, { readonly message: string; readonly atMs: number }>()
  #timer: NodeJS.Timeout | undefined

  /** Call this before the listener reads the files, so that no change goes unnoticed. Throws BAD_ARGUMENT. */
  static async open(files: TlsFiles, log: Log): Promise<CertificateRenewal> {
    return new CertificateRenewal(files, log, certificateOf(await readTlsFiles(files)))
  }

  private constructor(files: TlsFiles, log: Log, served: Certificate) {
    this.#files = files
    this.#log = log
    this.#served = served
  }

  get expiresMs(): number {
    return this.#served.untilMs
  }

  start(listener: Pick<Listener, 'useCertificate'>): void {
    this.#warnOfExpiry(Date.now())
    const check = () => this.check(listener, Date.now()).then(() => this.#timer?.refresh())
    this.#timer = setTimeout(check, CHECK_EVERY_MS).unref()
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }

  /** Acts only on what two checks in a row have found, because a chain that is still being written can look complete. */
  async check(listener: Pick<Listener, 'useCertificate'>, nowMs: number): Promise<void> {
    const next = await readTlsFiles(this.#files, this.#served.pair)
      .then((pair) => (pair === this.#served.pair ? this.#served : certificateOf(pair)))
      .catch(messageOf)
    const before = this.#found
    this.#found = typeof next === 'string' ? next : next.pair.cert + next.pair.key
    if (this.#found === before && next !== this.#served) {
      const problem = typeof next === 'string' ? next : this.#serve(listener, next, nowMs)
      if (problem !== undefined)
        this.#report('warn', 'certificate-unusable', `the server keeps its previous certificate: ${problem}`, nowMs)
    }
    this.#warnOfExpiry(nowMs)
  }

  /** Returns why it cannot. */
  #serve(listener: Pick<Listener, 'useCertificate'>, next: Certificate, nowMs: number): string | undefined {
    const isValid = ({ fromMs, untilMs }: Certificate) => fromMs <= nowMs && nowMs < untilMs
    if (isValid(this.#served) && !isValid(next))
      return `"${this.#files.certFile}" is valid only from ${dateOf(next.fromMs)} to ${dateOf(next.untilMs)}.`
    try {
      listener.useCertificate?.(next.pair)
    } catch (error) {
      return messageOf(error)
    }
    this.#served = next
    this.#logged.clear()
    const message = `new connections get the renewed TLS certificate, which expires at ${dateOf(next.untilMs)}.`
    this.#log({ level: 'info', event: 'certificate-renewed', message })
    return undefined
  }

  #warnOfExpiry(nowMs: number): void {
    const { fromMs, untilMs } = this.#served
    // Tools renew when about a third of the lifetime is left, and some certificates last only days.
    if (untilMs - nowMs > Math.min(14 * DAY_MS, (untilMs - fromMs) / 5)) return
    const isOver = nowMs >= untilMs
    const message = `the TLS certificate "${this.#files.certFile}" ${isOver ? 'expired' : 'expires'} at ${dateOf(untilMs)}. Renew its files. The server needs no restart.`
    this.#report(isOver ? 'error' : 'warn', 'certificate-expiring', message, nowMs)
  }

  #report(level: 'warn' | 'error', event: string, message: string, nowMs: number): void {
    const last = this.#logged.get(event)
    if (last?.message === message && nowMs - last.atMs < DAY_MS) return
    this.#logged.set(event, { message, atMs: nowMs })
    this.#log({ level, event, message })
  }
}

interface Certificate {
  readonly pair: TlsPair
  readonly fromMs: number
  readonly untilMs: number
}

function certificateOf(pair: TlsPair): Certificate {
  const { validFrom, validTo } = new X509Certificate(pair.cert)
  return { pair, fromMs: Date.parse(validFrom), untilMs: Date.parse(validTo) }
}

function dateOf(ms: number): string {
  return new Date(ms).toUTCString()
}
