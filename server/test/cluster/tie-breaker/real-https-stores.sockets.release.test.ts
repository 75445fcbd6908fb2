/** `npm run prove` gets Consul and Kubernetes from conda-forge, if there is a `micromamba`. */
import { describe } from 'vitest'
import { findServer } from '../../../../scripts/install/servers.mjs'
import { describeConsul } from './consul-suite.ts'
import { describeKubernetes } from './kubernetes-suite.ts'
import { startConsul, startKubernetes } from './real-https-stores.ts'

const [consul = '', apiServer = '', etcd = ''] = (['consul', 'kube-apiserver', 'etcd'] as const).map(findServer)

describe.skipIf(consul === '')('a real', () => {
  describeConsul('Consul', () => startConsul(consul))
})

describe.skipIf(apiServer === '' || etcd === '')('a real', () => {
  describeKubernetes('Kubernetes', () => startKubernetes(apiServer, etcd))
})
