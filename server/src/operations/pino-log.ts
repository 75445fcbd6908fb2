/**
 * The default log of a server: one JSON object per line on stderr, written with pino, or coloured text on a terminal.
 * Lines are written synchronously, so that none is lost when the process exits.
 */

import { styleText } from 'node:util'
import { checkOptions } from '@tickmesh/shared/internal'
import { destination, pino, stdTimeFunctions } from 'pino'
import { processVariable } from '../env/normalize-setting.ts'
import type { Log, LogLine } from '../log/log-line.ts'
import { printable, REDACTED, SECRET_NAMES } from './log-scrub.ts'

export type LogLevel = 'silent' | 'error' | 'warn' | 'info'

/** Pino's `DestinationStream`. We do not import it, because pino's declarations do not compile without `esModuleInterop`. */
interface LogStream {
  write(line: string): void
}

export interface PinoLogOptions {
  /** The lowest level that is written. By default the variable LOG_LEVEL, or else `info`. */
  readonly level?: LogLevel
  /** Where to write the lines; stderr by default. */
  readonly stream?: LogStream
  /** Writes coloured text instead of JSON. By default true if stderr is a terminal and no `stream` is given. */
  readonly pretty?: boolean
}

const LEVELS: readonly LogLevel[] = ['silent', 'error', 'warn', 'info']
const COLOURS = { info: 'cyan', warn: 'yellow', error: 'red' } as const

/** What other loggers call the levels. Finer levels, such as `debug`, count as `info`. */
const OTHER_NAMES: Readonly<Record<LogLevel, readonly string[]>> = {
  silent: ['off', 'none'],
  error: ['err', 'fatal', 'critical', 'crit'],
  warn: ['warning'],
  info: ['information', 'notice', 'verbose', 'debug', 'trace'],
}

/** Returns undefined if no level has this name. */
export function levelNamed(name: string): LogLevel | undefined {
  const lower = name.toLowerCase()
  return LEVELS.find((level) => level === lower || OTHER_NAMES[level].includes(lower))
}

/** Other programs read LOG_LEVEL, too, so an unknown name is no error. `readSettings` warns of it. */
export function levelOf(name: string | undefined): LogLevel {
  return levelNamed(name ?? '') ?? 'info'
}

export function pinoLog(options: PinoLogOptions = {}): Log {
  checkOptions('pinoLog', options)
  const level = options.level ?? levelOf(processVariable('LOG_LEVEL'))
  const stream = options.stream ?? destination({ dest: 2, sync: true })
  const pretty = options.pretty ?? (options.stream === undefined && process.stderr.isTTY === true)
  return pretty ? prettyLog(level, stream) : jsonLog(level, stream)
}

function jsonLog(level: LogLevel, stream: LogStream): Log {
  const logger = pino(
    {
      level,
      base: { pid: process.pid },
      messageKey: 'message',
      timestamp: stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      redact: { paths: SECRET_NAMES.flatMap((name) => [name, `*.${name}`]), censor: REDACTED },
    },
    stream,
  )
  return ({ level: of, message, ...fields }) => logger[of](fields, message)
}

function prettyLog(level: LogLevel, stream: LogStream): Log {
  const max = LEVELS.indexOf(level)
  return (line) => {
    if (LEVELS.indexOf(line.level) <= max) stream.write(`${prettyLine(line, new Date())}\n`)
  }
}

/** Formats a line: `12:34:56 warn  peer-dropped room=main player=5c1f TOO_FAST: you sent ...` */
export function prettyLine(line: LogLine, at: Date): string {
  const { level, event, message, room, player, stack } = line
  const where = [room && `room=${room}`, player && `player=${player}`].filter(Boolean).join(' ')
  const force = { validateStream: false }
  const head = [
    styleText('dim', at.toISOString().slice(11, 19), force),
    styleText(COLOURS[level], level.padEnd(5), force),
    styleText('bold', event, force),
    ...(where === '' ? [] : [styleText('dim', where, force)]),
  ].join(' ')
  const trace = stack === undefined || stack === '' ? '' : `\n${styleText('dim', printable(stack), force)}`
  return `${head} ${oneLine(message)}${trace}`
}

function oneLine(text: string): string {
  return printable(text).replaceAll(/\s+/g, ' ')
}
