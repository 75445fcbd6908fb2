/** For programs that have flags of their own besides those of `serve`. */
import { type ParseArgsConfig, parseArgs } from 'node:util'

type FlagTypes = NonNullable<ParseArgsConfig['options']>

interface Taken<Flags extends FlagTypes> {
  readonly values: ReturnType<typeof parseArgs<{ args: string[]; options: Flags }>>['values']
  readonly rest: readonly string[]
}

/**
 * Takes a program's own flags out of its arguments. `rest` is for `readSettings`.
 *
 *     const { values, rest } = takeFlags(process.argv.slice(2), { bots: { type: 'string' } })
 */
export function takeFlags<const Flags extends FlagTypes>(args: readonly string[], flags: Flags): Taken<Flags> {
  const { tokens } = parseArgs({ args: [...args], options: flags, strict: false, tokens: true })
  const own = new Set<number>()
  for (const token of tokens) {
    if (token.kind !== 'option' || !Object.hasOwn(flags, token.name)) continue
    own.add(token.index)
    if (token.inlineValue === false) own.add(token.index + 1)
  }
  const { values } = parseArgs({ args: args.filter((_, at) => own.has(at)), options: flags })
  return { values, rest: args.filter((_, at) => !own.has(at)) }
}
