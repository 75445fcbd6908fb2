import { type Functions, Rpc } from '@tickmesh/server/rpc'
import { ProjectError } from '../project/project-error.ts'

export type { Functions }

/** Its calls fail with a `ProjectError`, which a command prints without a stack trace. */
export class ProcessRpc<Theirs extends Functions<Theirs>> extends Rpc<Theirs> {
  protected override errorOf(problem: string): Error {
    return new ProjectError(problem)
  }
}
