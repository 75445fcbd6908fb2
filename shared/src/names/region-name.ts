/** The names of regions, which the server's option `region` and the client's list of regions share. */

/** A name begins the codes of rooms and parties, so it is short and has no characters that a room id may not have. */
export const REGION_NAME = /^(?=.{2,16}$)[a-z][a-z\d]*(?:-[a-z\d]+)*$/

/** Completes "must be ..." in errors. */
export const REGION_NAMES = 'a name of 2 to 16 lower-case letters, digits and hyphens, such as eu or us-east'
