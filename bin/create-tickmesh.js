#!/usr/bin/env node
// The whole package `create-tickmesh`, which `npm create tickmesh` runs. It depends on the same version of Tickmesh.
// An old Node must get as far as the version check of `tickmesh.js`.
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'

process.argv.splice(2, 0, 'new')
void import(new URL('../../../bin/tickmesh.js', pathToFileURL(createRequire(import.meta.url).resolve('tickmesh'))).href)
