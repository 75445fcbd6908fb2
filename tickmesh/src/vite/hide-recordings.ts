/**
 * A dev server serves the files of the project to the whole network, but recordings have secrets. So Vite must refuse them,
 * as it refuses `.env`. A recording in `public` is still served.
 */
import { resolveConfig, type UserConfig } from 'vite'

export async function hideRecordings(own: UserConfig): Promise<UserConfig> {
  // A list in the configuration replaces Vite's own, and is added to the project's.
  const usual = own.server?.fs?.deny === undefined ? await usualDenials() : []
  return { server: { fs: { deny: [...usual, '*.tickmesh'] } } }
}

async function usualDenials(): Promise<string[]> {
  const { server } = await resolveConfig({ configFile: false, envDir: false, logLevel: 'silent' }, 'serve')
  return server.fs.deny
}
