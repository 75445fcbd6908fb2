/** Gives the Node of node-for-uws.ts what it lacks: TypeScript, and the newer built-in functions. */
import 'core-js/stable/index.js'
import { register } from 'tsx/esm/api'

register()
