/** Loads `.env` files and settings where Vite runs or builds a game. */
import { url as inspectorUrl } from 'node:inspector'
import { join, relative } from 'node:path'
import { loadEnvFiles, readSettings, type ServeOptions } from '@tickmesh/server'
import { messageOf } from '@tickmesh/shared/internal'
import { normalizePath, type ResolvedConfig, type ViteDevServer } from 'vite'
import { envFileNames } from '../project/env-files.ts'

/** The paths of the project's `.env` files, from the folder `from`. */
export function envFilesOf({ envDir, mode }: ResolvedConfig, from: string): string[] {
  return envDir === false ? [] : envFileNames(mode).map((name) => normalizePath(relative(from, join(envDir, name))))
}

/**
 * Keeps the variables of the files in `process.env`, but not while Vite reads its configuration. Vite would take them for
 * real variables, which win over an edited file, and a `define` of `process.env` would put them into the page.
 */
export function keepEnvLoaded(vite: ViteDevServer): void {
  // Vite reads a `define` later, when `process.env` in it would have the secrets.
  for (const { define = {} } of [vite.config, ...Object.values(vite.config.environments)])
    Object.assign(define, JSON.parse(JSON.stringify(define)))
  const load = () => loadEnvFiles(envFilesOf(vite.config, '.'))
  const { restart } = vite
  vite.restart = (...args) => {
    loadEnvFiles([])
    // If the restart fails, the old server goes on.
    return restart(...args).finally(load)
  }
  for (const warning of load()) console.warn(warning)
  publishPrefixed(vite.config)
}

/** A build runs no server code, so it needs only the public values. */
export function loadEnvForBuild(config: ResolvedConfig): void {
  for (const warning of loadEnvFiles(envFilesOf(config, '.'))) config.logger.warnOnce(warning)
  publishPrefixed(config)
  loadEnvFiles([])
}

/**
 * Replaces the `VITE_` values that Vite has read. Its reader loses a name behind a BOM, and can take the following lines,
 * with their secrets, for a part of a public value.
 */
function publishPrefixed({ env, envPrefix = 'VITE_' }: ResolvedConfig): void {
  for (const [name, value] of Object.entries(process.env))
    if ([envPrefix].flat().some((prefix) => name.startsWith(prefix))) env[name] = value
}

/**
 * A breakpoint stops the server, but not the pages, which stop dialling after `graceMs` and come back as new players.
 * So under a debugger, seats are kept as long as possible.
 */
export function debuggerOptions(): ServeOptions {
  return inspectorUrl() === undefined ? {} : { graceMs: 600_000 }
}

/** The game's options with those of the variables on top. Only code can make the server in Vite a shard or a part of a fleet. */
export function devOptions(own: ServeOptions): ServeOptions {
  try {
    const { cluster: _cluster, agones: _agones, ...options } = readSettings([], process.env, own)
    return { ...own, ...options }
  } catch (error) {
    console.warn(`The game runs without the settings of its variables. "tickmesh start" would end: ${messageOf(error)}`)
    return own
  }
}
