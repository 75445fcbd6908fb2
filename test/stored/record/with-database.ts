import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { startPostgres } from '../../stores/postgres-process.ts'

/** Gives `work` an empty database. `dump` returns its content as SQL, without the lines that only psql knows. */
export async function withPostgres(work: (url: string, dump: () => string) => Promise<void>): Promise<void> {
  const postgres = await startPostgres([])
  const url = `postgres://admin@127.0.0.1:${postgres.port}/postgres?sslmode=disable`
  const dump = () =>
    execFileSync('pg_dump', ['--no-owner', url], { encoding: 'utf8', maxBuffer: 2 ** 26 }).replace(
      /^\\(un)?restrict .*/gm,
      '',
    )
  await work(url, dump).finally(() => postgres.end())
}

interface ServerDatabase {
  readonly flags: readonly string[]
  /** Writes `dump.sql`. */
  dumpInto(folder: string): void
}

/** An SQLite file needs no flag and no dump, because it lies in the server's folder. */
export function withDatabase(kind: 'SQLite' | 'PostgreSQL', work: (postgres: ServerDatabase) => Promise<void>) {
  if (kind === 'SQLite') return work({ flags: [], dumpInto() {} })
  return withPostgres((url, dump) =>
    work({ flags: [`--database=${url}`], dumpInto: (folder) => writeFileSync(`${folder}/dump.sql`, dump()) }),
  )
}
