/**
 * A dev server serves the files of the project, to every program on this machine. But journals, recordings and databases have secrets. So Vite must
 * refuse them, as it refuses `.env`. A recording in `public` is still served.
 */

import { resolveConfig, type UserConfig } from 'vite'
import { privateForVite } from '../project/private-files.ts'
import { projectFolder } from './project-folder.ts'

/** With their logs, locks and sockets. Other files in `data`, such as maps, may be meant for the page. */
const DATABASES = ['**/*.{db,sqlite,sqlite3}{,-wal,-journal,.lock,.unfinished}', '**/.*.sock']

export async function hideSecrets(own: UserConfig): Promise<UserConfig> {
  // A list in the configuration replaces Vite's own, and is added to the project's.
  const usual = own.server?.fs?.deny === undefined ? await usualDenials() : []
  const root = projectFolder(own)
  const watching = own.server?.watch === null ? {} : { watch: { ignored: DATABASES } }
  return { server: { fs: { deny: [...usual, ...privateForVite(root), ...DATABASES] }, ...watching } }
}

async function usualDenials(): Promise<string[]> {
  const { server } = await resolveConfig({ configFile: false, envDir: false, logLevel: 'silent' }, 'serve')
  return server.fs.deny
}
