/** The text under which a ban is stored, on a server with a network. */
export { subjectOf } from '../connections/ip-range-set.ts'
