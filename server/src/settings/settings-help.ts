/** The text of `--help`: all settings, in groups. */
import { SETTINGS_GROUPS, type Setting } from './settings-table.ts'

const FLAG_WIDTH = 30
const LINE_WIDTH = 120

/** Describes all flags that `readSettings` knows, one or two lines each. */
export function settingsHelp(): string {
  const groups = SETTINGS_GROUPS.map(({ title, settings }) =>
    [`  ${title}`, ...Object.entries(settings).map(describe)].join('\n'),
  )
  const variables =
    '  Each flag has an environment variable, such as TICKMESH_PUBLIC_URL for --public-url. Flags take precedence.\n' +
    '  To disable a setting that is on by default, prefix it with no, as in --no-health.'
  return [...groups, variables].join('\n\n')
}

function describe([option, setting]: readonly [string, Setting]): string {
  const { flag, kind, about, usual, variable, file } = setting
  const head = `--${flag} ${kind.shape}`.trim()
  const notes = [
    ...(usual === undefined ? [] : [`by default ${usual}`]),
    ...(variable === undefined ? [] : [`also the variable ${variable}`]),
    ...(file === undefined ? [] : [`--${file} reads it from a file`]),
    `in code: ${option}`,
  ]
  const text = `${about} (${notes.join('; ')})`
  const indent = ' '.repeat(FLAG_WIDTH + 4)
  const lines = wrapped(text, LINE_WIDTH - indent.length)
  const first = head.length < FLAG_WIDTH ? `    ${head.padEnd(FLAG_WIDTH)}${lines.shift()}` : `    ${head}`
  return [first, ...lines.map((line) => indent + line)].join('\n')
}

function wrapped(text: string, width: number): string[] {
  const lines = ['']
  for (const word of text.split(' ')) {
    const line = lines.at(-1) ?? ''
    if (line !== '' && line.length + word.length >= width) lines.push(word)
    else lines[lines.length - 1] = line === '' ? word : `${line} ${word}`
  }
  return lines
}
