/** Checks the folders to which the server writes, its certificate, and the files with secrets. */

import { X509Certificate } from 'node:crypto'
import { access, constants, readFile, stat, statfs } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { messageOf } from '@tickmesh/shared/internal'
import type { SecretFile } from '../settings/read-settings.ts'
import type { ServeOptions } from '../settings/serve-options.ts'
import { checkCertificate } from './certificate.ts'
import { type Finding, type Findings, ok, problem, warning } from './finding.ts'

export async function* checkFiles({ cluster, record, tls }: ServeOptions, secrets: readonly SecretFile[]): Findings {
  const folders = {
    '--data-dir': cluster?.dataDir,
    '--journal-dir': cluster?.standby?.journalDir,
    '--record': record?.dir,
  }
  for (const [flag, path] of Object.entries(folders))
    if (path !== undefined) yield checkFolder(await inspectFolder(flag, path))
  const keyFile = tls === undefined ? [] : [{ flag: '--tls-key-file', path: tls.keyFile }]
  for (const file of process.platform === 'win32' ? [] : [...secrets, ...keyFile]) {
    // A file that is missing is reported when the server reads it.
    const found = await stat(file.path).catch(() => undefined)
    if (found !== undefined) yield checkSecretFile(file, found.mode)
  }
  // If the certificate cannot be read, the server says why when it starts.
  const certificate = tls && (await readCertificate(tls.certFile).catch(() => undefined))
  if (certificate !== undefined) yield certificate
}

async function readCertificate(path: string): Promise<Finding> {
  const { subjectAltName: names = '', validFrom, validTo } = new X509Certificate(await readFile(path))
  const times = { validFromMs: Date.parse(validFrom), validUntilMs: Date.parse(validTo) }
  return checkCertificate(path, { names, ...times, fault: undefined }, Date.now())
}

export interface FolderInfo {
  /** The flag that names the folder. */
  readonly flag: string
  readonly path: string
  /** Why the server cannot write into the folder. */
  readonly fault?: string | undefined
  readonly freeBytes: number
  /** How many more files fit on the disk. Undefined if it has no such limit. */
  readonly freeFiles?: number | undefined
}

const MB = 1024 ** 2
const LITTLE_BYTES = 1024 * MB
const TOO_LITTLE_BYTES = 64 * MB
const TOO_FEW_FILES = 100

/** Looks at a folder, or at the parent folder in which the server would create it. Never rejects. */
export async function inspectFolder(flag: string, path: string): Promise<FolderInfo> {
  let folder = resolve(path)
  try {
    while (dirname(folder) !== folder && !(await exists(folder))) folder = dirname(folder)
    const { bavail, bsize, ffree, files } = await statfs(folder)
    const seen = { flag, path, freeBytes: bavail * bsize, ...(files > 0 ? { freeFiles: ffree } : {}) }
    if (!(await stat(folder)).isDirectory()) return { ...seen, fault: `${folder} is no folder` }
    const fault = await access(folder, constants.W_OK | constants.X_OK).then(() => undefined, messageOf)
    return { ...seen, fault }
  } catch (error) {
    return { flag, path, fault: messageOf(error), freeBytes: 0 }
  }
}

async function exists(path: string): Promise<boolean> {
  return await stat(path).then(
    () => true,
    (error: NodeJS.ErrnoException) => error.code !== 'ENOENT',
  )
}

export function checkFolder({
  flag,
  path,
  fault,
  freeBytes,
  freeFiles = Number.POSITIVE_INFINITY,
}: FolderInfo): Finding {
  const effects: Readonly<Record<string, string>> = {
    '--data-dir': 'After a restart, the shard does not know to which cluster it belonged, and may start a second one.',
    '--journal-dir': 'Matches are over after a restart of all shards.',
  }
  const effect = effects[flag] ?? 'Matches are not recorded.'
  if (fault !== undefined) {
    const remedy = `Make the folder writable for the user of the server, or set ${flag} to another one.`
    return problem('FOLDER', `The server cannot write to ${path} (${flag}): ${fault}.`, effect, remedy)
  }
  const megabytes = Math.floor(freeBytes / MB)
  const remedy = `Free some space, or set ${flag} to a folder on a larger disk.`
  if (freeFiles < TOO_FEW_FILES)
    return problem(
      'DISK_FULL',
      `The disk of ${path} (${flag}) has room for only ${freeFiles} more files.`,
      effect,
      remedy,
    )
  if (freeBytes < LITTLE_BYTES) {
    const level = freeBytes < TOO_LITTLE_BYTES ? problem : warning
    return level('DISK_FULL', `The disk of ${path} (${flag}) has only ${megabytes} MB left.`, effect, remedy)
  }
  return ok('FOLDER', `${path} (${flag}) is writable, with ${Math.floor(megabytes / 1024)} GB left.`)
}

function checkSecretFile({ flag, path }: SecretFile, mode: number): Finding {
  const shown = (mode & 0o777).toString(8).padStart(3, '0')
  if ((mode & 0o077) === 0) return ok('SECRET_FILE', `Only its owner can read ${path} (${flag}).`)
  const effect =
    flag === '--key-file'
      ? 'Everyone who has the key of a cluster can act as a shard: read all matches, and let in or throw out anyone.'
      : 'Everyone who has this secret can do what only the server or its operator should.'
  return warning(
    'SECRET_READABLE',
    `Other users of this machine can read ${path} (${flag}): its mode is ${shown}.`,
    effect,
    `Run "chmod 600 ${path}", as the user of the server. In a container without other users, this does no harm.`,
  )
}
