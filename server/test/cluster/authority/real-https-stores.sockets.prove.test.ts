/** Runs only if environment variables name the programs: Debian has neither. See docs/internals/cluster.md. */
import { describe } from 'vitest'
import { describeConsul } from './consul-suite.ts'
import { describeKubernetes } from './kubernetes-suite.ts'
import { startConsul, startKubernetes } from './real-https-stores.ts'

const { CONSUL_PATH = '', KUBE_APISERVER_PATH = '', ETCD_PATH = 'etcd' } = process.env

describe.skipIf(CONSUL_PATH === '')('with CONSUL_PATH', () => {
  describeConsul('Consul', () => startConsul(CONSUL_PATH))
})

describe.skipIf(KUBE_APISERVER_PATH === '')('with KUBE_APISERVER_PATH', () => {
  describeKubernetes('Kubernetes', () => startKubernetes(KUBE_APISERVER_PATH, ETCD_PATH))
})
