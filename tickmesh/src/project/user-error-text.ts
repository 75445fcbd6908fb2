import { addCommand } from '@tickmesh/server/internal'
import { NetError } from '@tickmesh/shared'
import { ProjectError } from './project-error.ts'

/** The text for an error that a user can mend. Undefined for other errors, which need their stack. */
export function explained(error: unknown): string | undefined {
  if (error instanceof ProjectError) return error.message
  if (error instanceof NetError) return error.code === 'BAD_ARGUMENT' ? error.text : error.message
  if (error instanceof Error && error.message.startsWith("Cannot find package 'vite'"))
    return `This command needs Vite, which is not installed. Run: ${addCommand('-D vite')}`
  return undefined
}
