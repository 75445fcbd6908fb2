/** The commands that README.md shows. Tests run each of them, so a new one cannot be forgotten. */
import { readFileSync } from 'node:fs'

export interface ReadmeCommands {
  /** To be run in a clone of this repository. */
  readonly inClone: readonly string[]
  /** The block that begins with `npm run new`, in its order. */
  readonly ofNewGame: readonly string[]
}

const FENCED = /^```(\w*).*\n([\s\S]*?)^```$/gm
const INDENTED = /(?:^ {4}\S.*\n?)+/gm
const INLINE = /`((?:npm|npx|node) [^`]+)`/g

export function readmeCommands(
  markdown = readFileSync(new URL('../../README.md', import.meta.url), 'utf8'),
): ReadmeCommands {
  const text = markdown.replaceAll(FENCED, '')
  const blocks = [
    ...[...markdown.matchAll(FENCED)].flatMap(([, language = '', code]) =>
      /^(sh|bash|shell|)$/.test(language) ? [code] : [],
    ),
    ...(text.match(INDENTED) ?? []),
    ...[...text.matchAll(INLINE)].map(([, command]) => command),
  ].map(commandsIn)
  const isOfNewGame = ([first = '']: readonly string[]) => first.startsWith('npm run new ')
  return {
    inClone: [...new Set(blocks.filter((block) => !isOfNewGame(block)).flat())],
    ofNewGame: blocks.filter(isOfNewGame).flat(),
  }
}

function commandsIn(block = ''): string[] {
  const commands = block.replaceAll(/(^|\s)#.*/gm, '').split(/\n|&&/)
  return commands.map((command) => command.trim()).filter((command) => command !== '')
}

/** Returns the words of a command, with more arguments for the program that it runs. */
export function withArguments(command: string, ...more: readonly string[]): string[] {
  const words = command.split(/ +/)
  return [...words, ...(more.length > 0 && words[0] === 'npm' && !words.includes('--') ? ['--'] : []), ...more]
}
