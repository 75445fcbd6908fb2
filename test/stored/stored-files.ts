/** The files in `releases`. Each was written by the release that its folder names, and must never change. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, onTestFinished, type TestContext, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { type PostgresProcess, startPostgres } from '../stores/postgres-process.ts'
import { openTab } from './browser-tab.ts'

const ROOT = join(import.meta.dirname, 'releases')

export function releasesSince(first: string): string[] {
  return readdirSync(ROOT).filter((release) => release.localeCompare(first, 'en', { numeric: true }) >= 0)
}

/** The names in a folder that only some releases have. */
export function listStored(folder: string): { release: string; name: string }[] {
  const releases = releasesSince('0.1.0').filter((release) => existsSync(join(ROOT, release, folder)))
  return releases.flatMap((release) => readdirSync(join(ROOT, release, folder)).map((name) => ({ release, name })))
}

export function readStored(release: string, name: string): Buffer {
  const bytes = readFileSync(join(ROOT, release, name))
  return name.endsWith('.gz') ? gunzipSync(bytes) : bytes
}

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-stored-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  return folder
}

export function unpackStored(release: string, name: string): string {
  const folder = temporaryFolder()
  execFileSync('tar', ['-xzf', join(ROOT, release, `${name}.tar.gz`), '-C', folder], { stdio: 'pipe' })
  return folder
}

/** Until the test ends, this process is a tab that has the session of this folder. */
export function restoreTab(folder: string, url: string): void {
  const { globals } = openTab(url, readFileSync(join(folder, 'session.json'), 'utf8'))
  for (const [name, value] of Object.entries(globals)) vi.stubGlobal(name, value)
  onTestFinished(() => void vi.unstubAllGlobals())
}

/** Runs the output of `pg_dump` in an empty database. */
export async function runDump(postgres: PostgresProcess, name: string, dump: Buffer | string): Promise<void> {
  // Only psql can send rows inline, so the server reads them from files.
  const script = dump.toString().replace(/FROM stdin;\n(.*?)^\\\.$/gms, (_all, rows: string, at: number) => {
    const file = join(postgres.dir, `${name}-${at}`)
    writeFileSync(file, rows)
    return `FROM '${file}';`
  })
  await postgres.sql(script, name)
}

export type LoadDump = ReturnType<typeof postgresForDumps>
/** Whether a test file opens this archive of a release. */
export type IsChosen = (release: string, archive: string) => boolean

/** Returns a function that loads a dump into a new database, and returns its URL. Its first call starts PostgreSQL. */
export function postgresForDumps() {
  let started: Promise<PostgresProcess> | undefined
  let databases = 0
  afterAll(async () => (await started)?.end())
  return async (dump: Buffer | string, skip: TestContext['skip']): Promise<string> => {
    skip(findServer('postgres') === undefined, 'PostgreSQL is not installed.')
    started ??= startPostgres([])
    const [postgres, name] = [await started, `restored_${++databases}`]
    await postgres.sql(`CREATE DATABASE ${name}`)
    await runDump(postgres, name, dump)
    return `postgres://admin@127.0.0.1:${postgres.port}/${name}?sslmode=disable`
  }
}
