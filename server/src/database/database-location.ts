/** Reads where the database is. Servers, the doctor and all commands ask here, so they agree. */
import { existsSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { NetError } from '@tickmesh/shared'
import { bare, isUnderTest, processVariable, withHome, withMeantNames } from '../env/normalize-setting.ts'
import { A_VARIABLE, whyNoPath } from '../env/validate-path.ts'
import { DEFAULT_DATABASE } from './default-database.ts'
import { isUrl } from './thread-messages.ts'

export interface PlaceOptions {
  readonly database?: string | undefined
  /** Where the supervisor of a shard runs, and so looks for the file. A new build may lie in another folder. */
  readonly supervisorFolder?: string
  readonly isUnderDev?: boolean | undefined
}

/** Something that the operator should decide. */
export interface LocationWarning {
  readonly problem: string
  readonly remedy: string
}

const POSTGRES = /^postgres(?:ql)?:\/\//i
/** What providers show in place of a password, and variables that nothing has replaced. */
const PLACEHOLDER = /[[<{][\w -]*password[\w -]*[\]>}]|:(?:[*•]{3,}|\$[A-Z_]*PASS[A-Z_]*)@|\$\{[{\w]+[.}]/i
const FORMS = 'Give only a URL like postgres://user:password@host:5432/name, the path of an SQLite file, or memory.'
/** The variables in which hosts offer a database. Operators may write TICKMESH_DATABASE_URL, when they mean TICKMESH_DATABASE. */
const OFFERS = [
  /^(?:TICKMESH_)?DATABASE_URL$/,
  /^(?:NETLIFY_DATABASE|DATABASE_PRIVATE|DATABASE_PUBLIC)_URL$/,
  /^POSTGRES(?:QL)?_(?:URL|URI|ADDON_URI|CONNECTION_STRING)$/,
  /^(?:HEROKU|SCALINGO)_POSTGRESQL_(?:\w+_)?URL$/,
]

function refuse(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', `the setting of the database ${problem}.`, remedy)
}

/**
 * Returns `memory`, the URL of a PostgreSQL, or a path. `env://NAME` stands for the value of that variable.
 * Throws BAD_ARGUMENT, which never quotes the text.
 */
export function readDatabase(given: unknown): string {
  if (typeof given !== 'string' || given.trim() === '') refuse('is empty, or no text', FORMS)
  const [, variable] = /^env:\/\/(\w+)$/.exec(given) ?? []
  const text = variable === undefined ? given : processVariable(variable)
  if (text === '') refuse(`names the variable ${variable}, which is not set`, 'Set it, or name another one.')
  if (POSTGRES.test(bare(text))) {
    if (PLACEHOLDER.test(text)) refuse('is a URL that still has a placeholder', 'Put the real password or value there.')
    return bare(text)
  }
  if (text === 'memory') return text
  const isKind = /^:?(?:memory|postgres(?:ql)?|sqlite3?):?$/i.test(text)
  const wrong = isKind ? 'only the name of a kind of database' : whyNoPath(text)?.is
  // An earlier release may have saved under such a name. The log shows the name, so it must have no password.
  if (wrong === undefined || (existsSync(text) && statSync(text).isFile() && !/@|password|pwd/i.test(text))) return text
  const hint = wrong === A_VARIABLE ? 'To use a variable, write env://DATABASE_URL.' : 'A path may begin with ./'
  return refuse(`is ${wrong}`, `${FORMS} ${hint}`)
}

/**
 * Where a server saves. Throws BAD_ARGUMENT if the host offers PostgreSQL, and no database is named. Neither choice is safe
 * then: the next deploy may erase the file, and the PostgreSQL may belong to another program, or lack the saves so far.
 */
export function serverDatabaseLocation({ database, supervisorFolder, isUnderDev }: PlaceOptions): {
  readonly where: string
  readonly doubt?: LocationWarning
} {
  if (database !== undefined) return { where: readDatabase(database) }
  const doubt = unusedOffer(supervisorFolder)
  if (doubt === undefined) return { where: DEFAULT_DATABASE }
  if (isUnderDev || isUnderTest()) return { where: DEFAULT_DATABASE, doubt }
  throw new NetError('BAD_ARGUMENT', doubt.problem, doubt.remedy)
}

/** What to tell an operator who has named no database, if a variable offers PostgreSQL. `folder` is the server's. */
export function unusedOffer(folder = ''): LocationWarning | undefined {
  const names = Object.keys(withMeantNames(process.env)).sort()
  const offers = OFFERS.flatMap((form) => names.filter((one) => form.test(one)))
  const name = offers.find((one) => /postgres/i.test(processVariable(one)))
  if (name === undefined) return undefined
  const move = existsSync(resolve(folder, DEFAULT_DATABASE))
    ? ` The file exists, so copy its data first: npx tickmesh move-database ${DEFAULT_DATABASE} --database env://${name}.`
    : ''
  return {
    problem: `${name} offers PostgreSQL, but no database is named. The default is the file ${DEFAULT_DATABASE}, which many hosts erase at each deploy.`,
    remedy: `To save in PostgreSQL, set TICKMESH_DATABASE=env://${name} on the host, or in .env.production.${move} To use the file, on one machine whose disk survives deploys, set TICKMESH_DATABASE=${DEFAULT_DATABASE}.`,
  }
}

/** Makes a path absolute. */
export function placeOf(where: string): string {
  return isUrl(where) ? where : resolve(withHome(where))
}

/** Returns a name that is safe to log. A URL shows only its host and database, and nothing if a password may be among them. */
export function databaseName(where: string, folder = ''): string {
  if (!isUrl(where)) return where === 'memory' ? where : resolve(folder, withHome(where))
  const [, place] = /^\w+:\/\/(?:[^/?#]*@)?([\w.:[\]%-]*\/[\w.%-]*)(?:\?[^@]*)?$/.exec(where) ?? []
  return place === undefined ? 'PostgreSQL' : `PostgreSQL at ${place}`
}
