/**
 * What `#check-definition` is in production pages. A constant would not do: some bundlers, such as esbuild, keep the
 * functions that code behind `if (false)` calls.
 */
export function checkDefinition(): void {}

export function checkWorldSize(): void {}
