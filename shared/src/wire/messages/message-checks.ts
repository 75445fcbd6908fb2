/**
 * Small checks with which message parsers validate properties. None of them throws.
 *
 * We do not use valibot, because a client can send `msg` in every tick. Version 1.6 takes 880 ns and allocates 1,370
 * bytes for it, where `parseClientMessage` takes 65 ns and 90 bytes. For the messages that `take` reads, valibot needs
 * 1.3 to 2.6 times the CPU time, and it would add 2 kB (gzip) to every client.
 */
import { FULL_TEXTS } from '#texts'

export type Parsed<Message> =
  { readonly ok: true; readonly message: Message } | { readonly ok: false; readonly problem: string }

export function accept<Message>(message: Message): Parsed<Message> {
  return { ok: true, message }
}

export function refuse(problem: string | false): { readonly ok: false; readonly problem: string } {
  return { ok: false, problem: problem || 'it is not valid' }
}

/** Refuses a message whose type is unknown. `t` is its type, as it was received. */
export function refuseType(t: unknown): { readonly ok: false; readonly problem: string } {
  return refuse(
    FULL_TEXTS && `its type is ${typeof t === 'string' ? t.slice(0, 20) : typeof t}, which this version does not know`,
  )
}

/** Returns undefined if the text is no JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

export function isWhole(value: unknown, min: number, max: number): value is number {
  return Number.isInteger(value) && Number(value) >= min && Number(value) <= max
}

export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** `max` is the greatest length in UTF-16 code units. */
export function isText(value: unknown, max: number): value is string {
  return typeof value === 'string' && value.length <= max
}

/** Returns a copy without the properties that are undefined. */
export function given<Optional extends object>(
  optional: Optional,
): { [K in keyof Optional]?: Exclude<Optional[K], undefined> } {
  return Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== undefined)) as {
    [K in keyof Optional]?: Exclude<Optional[K], undefined>
  }
}

export type Check<Value> = (value: unknown) => value is Value
export type Checks<Message> = {
  readonly [K in Exclude<keyof Message, 't'>]-?: Check<
    Record<never, never> extends Pick<Message, K> ? Message[K] | undefined : Message[K]
  >
}

export const whole =
  (min: number, max: number): Check<number> =>
  (value) =>
    isWhole(value, min, max)
export const text =
  (max: number): Check<string> =>
  (value) =>
    isText(value, max)
export const optional =
  <Value>(check: Check<Value>): Check<Value | undefined> =>
  (value): value is Value | undefined =>
    value === undefined || check(value)

/** Returns a new message with those properties that `checks` names, or a refusal if one of them is invalid. */
export function take<Message extends { readonly t: string }>(
  t: Message['t'],
  value: Readonly<Record<string, unknown>>,
  checks: Readonly<Record<string, Check<unknown>>>,
): Parsed<Message> {
  const message: Record<string, unknown> = { t }
  for (const [name, check] of Object.entries(checks)) {
    const there = value[name]
    if (!check(there)) return refuse(FULL_TEXTS && `${t}.${name} is not as PROTOCOL.md says`)
    if (there !== undefined) message[name] = there
  }
  return accept(message as unknown as Message)
}

/** Such a function never throws, and always returns a promise. */
export function isAsyncFunction(value: unknown): boolean {
  return typeof value === 'function' && Reflect.get(value, Symbol.toStringTag) === 'AsyncFunction'
}
