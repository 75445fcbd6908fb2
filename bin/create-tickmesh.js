#!/usr/bin/env node
// The whole package `create-tickmesh`, which `npm create tickmesh` runs. It depends on the same version of Tickmesh.
process.argv.splice(2, 0, 'new')
await import(new URL('../../../bin/tickmesh.js', import.meta.resolve('tickmesh')).href)
