/** Reads the values of a bench's options. `command-line.ts` has checked their names. */

/** Returns the value of `--name 12` or `--name=12`. */
export function option(args: readonly string[], name: string): string | undefined {
  const at = args.indexOf(`--${name}`)
  if (at >= 0) return args[at + 1]
  return args.find((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3)
}

/** Returns the value of a numeric option. Throws if it is not a number from `least` to `most`. */
export function numberOption(
  args: readonly string[],
  name: string,
  fallback: number,
  least: number,
  most: number,
): number {
  const text = option(args, name)
  if (text === undefined) return fallback
  const value = Number(text)
  if (!(value >= least && value <= most))
    throw new Error(`--${name} is ${text}, but must be a number from ${least} to ${most}.`)
  return value
}

/** Returns the value of an option that is one of `all`, by default the first. */
export function choiceOption<const Name extends string>(
  args: readonly string[],
  name: string,
  all: readonly Name[],
): Name {
  return oneOf(all, name, option(args, name) ?? all[0])
}

/** Reads an option such as `--only a,b`. Returns its names in the order of `all`, or `all` if the option is missing. */
export function listOption<const Name extends string>(
  args: readonly string[],
  name: string,
  all: readonly Name[],
): Name[] {
  const given = (option(args, name)?.split(',') ?? all).map((text) => oneOf(all, name, text.trim()))
  return all.filter((one) => given.includes(one))
}

function oneOf<Name extends string>(all: readonly Name[], name: string, text: string | undefined): Name {
  const found = all.find((one) => one === text)
  if (found === undefined) throw new Error(`--${name} has "${text}", but must be one of: ${all.join(', ')}.`)
  return found
}
