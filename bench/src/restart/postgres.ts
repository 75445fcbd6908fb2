import { findServer } from '../../../scripts/install/servers.mjs'
import { openStore } from '../../../server/src/database/open-store.ts'
import { startPostgres } from '../../../test/stores/postgres-process.ts'

/** Starts a real PostgreSQL with Tickmesh's tables, which syncs its writes. `where` is for the option `database`. */
export async function postgresDatabase() {
  if (findServer('postgres') === undefined)
    throw new Error('There is no PostgreSQL. Run `node scripts/install/servers.mjs`.')
  const postgres = await startPostgres(['fsync=on'])
  const where = `postgres://admin@127.0.0.1:${postgres.port}/postgres?sslmode=disable`
  try {
    await (await openStore(where, { endsRuns: false })).close()
  } catch (error) {
    await postgres.end()
    throw error
  }
  return { ...postgres, where }
}
