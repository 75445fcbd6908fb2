/**
 * Turns a transaction into a stored procedure of PostgreSQL. It starts when all parameters have arrived, and commits before
 * it answers. So a server that freezes or is cut off, at any byte, holds no lock.
 */
import { createHash } from 'node:crypto'
import { DISABLED_PLANS, withFixedPlan } from './fixed-plans.ts'
import { PARAMETER, type Statements, type Value } from './transaction.ts'

export interface Procedure {
  readonly name: string
  readonly create: string
}

const TYPES = { text: 'text', number: 'double precision', list: 'jsonb' }

const inputsOf = (parameters: Statements['parameters']) =>
  Object.entries(parameters).map(([name, kind]) => `_${name} ${TYPES[kind]}`)
const stepsText = (steps: Statements['steps']) => steps.map(stepText).join('\n').replace(PARAMETER, '_$1')

export function procedureOf(operation: string, { parameters, isDurable, steps }: Statements): Procedure {
  const inputs = ['_drawn text', ...inputsOf(parameters)]
  // The best order of a join with a list changes as the table grows, so such plans are not kept.
  const plan = Object.values(parameters).includes('list') ? 'custom' : 'generic'
  // The first COMMIT begins a transaction whose level can be set. At stricter levels, the loser of a race gets an error.
  // With `row_security = off`, a query fails if row security would hide rows. Otherwise it would just find none.
  const definition = `(${inputs.join(', ')}, INOUT answer jsonb) LANGUAGE plpgsql AS $body$
    DECLARE
      _now double precision = extract(epoch FROM clock_timestamp()) * 1000;
      returned jsonb;
    BEGIN
      COMMIT;
      SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
      SET LOCAL synchronous_commit = ${isDurable ? 'on' : 'off'};
      SET LOCAL row_security = off;
      SET LOCAL lock_timeout = 2500;
      SET LOCAL extra_float_digits = 3;
      SET LOCAL plan_cache_mode = force_${plan}_plan;
      ${DISABLED_PLANS.map((setting) => `SET LOCAL ${setting} = off;`).join(' ')}
      <<steps>> BEGIN
        ${stepsText(steps)}
      END;
      COMMIT;
    END $body$`
  return named(operation, definition)
}

/**
 * A statement that copies an earlier release's procedure under a new name, with more steps before its commit. `source` is
 * a query for that row of `pg_proc`. Nothing happens if it has their parameters already.
 */
export function extendedCopyOf(
  source: string,
  { parameters, steps }: Pick<Statements, 'parameters' | 'steps'>,
): string {
  const end = `'END;[[:space:]]+COMMIT;[[:space:]]+END[[:space:]]*$'`
  const names = Object.keys(parameters).map((name) => `_${name.toLowerCase()}`)
  return `EXECUTE COALESCE((SELECT format('CREATE PROCEDURE %I(%s) LANGUAGE plpgsql AS %L',
      left(proname, -8) || left(md5(proname), 8),
      replace(pg_get_function_arguments(oid), 'INOUT answer', '${inputsOf(parameters).join(', ')}, INOUT answer'),
      regexp_replace(prosrc, ${end}, '') || $steps$${stepsText(steps)} END; COMMIT; END$steps$)
    FROM (${source}) AS source WHERE prosrc ~ ${end} AND NOT proargnames && '{${names}}'), '')`
}

/**
 * A procedure that calls others in turn. `_calls` has an array for each call: the procedure's name, and its inputs as
 * strings. The answer has their answers. Each call commits by itself, so after an error the earlier ones have happened.
 */
export function batchOf(operations: readonly (readonly [string, Statements])[]): Procedure {
  const cases = operations.map(([operation, statements]) => {
    const { name } = procedureOf(operation, statements)
    const types = ['text', ...Object.values(statements.parameters).map((kind) => TYPES[kind])]
    const inputs = types.map((type, at) => `CAST(one ->> ${at + 1} AS ${type})`)
    return `WHEN '${name}' THEN CALL ${name}(${inputs.join(', ')}, returned);`
  })
  return named(
    'batch',
    `(_calls jsonb, INOUT answer jsonb) LANGUAGE plpgsql AS $body$
    DECLARE
      one jsonb;
      returned jsonb;
    BEGIN
      FOR place IN 1 .. jsonb_array_length(_calls) LOOP
        one = _calls -> (place - 1);
        returned = '{}';
        CASE one ->> 0 ${cases.join('\n')} END CASE;
        answer = answer || returned;
      END LOOP;
    END $body$`,
  )
}

function named(operation: string, definition: string): Procedure {
  // Shards of two releases may run side by side, each with its own procedures.
  const name = `tickmesh_${operation.toLowerCase()}_${createHash('sha256').update(definition).digest('hex').slice(0, 8)}`
  return { name, create: `CREATE PROCEDURE ${name}${definition}` }
}

/** A procedure as the database has it, which may be that of an earlier release. */
export interface StoredProcedure {
  readonly name: string
  readonly inputs: readonly string[]
  /** Whether the user may call it, and may read and write all its tables. */
  readonly usable: boolean
}

export interface Call {
  readonly name: string
  readonly sql: string
  readonly values: Value[]
}

/** The call returns a `Found` in the column `answer`. `given` needs `drawn`. */
export function callOf({ name, inputs }: StoredProcedure, given: Readonly<Record<string, Value>>): Call {
  const byInput = new Map(Object.entries(given).map(([key, value]) => [`_${key.toLowerCase()}`, value]))
  const sql = `CALL ${name}(${inputs.map((_, at) => `$${at + 1}`).join(', ')}, '{}')`
  return { name, sql, values: inputs.map((input) => byInput.get(input) ?? null) }
}

/** Joins calls into one, which returns an array of their answers. `batchOf` has made the procedure. */
export function batchCallOf({ name }: Procedure, calls: readonly Call[]): Call {
  const lists = calls.map((call) => [call.name, ...call.values.map((value) => (value === null ? null : String(value)))])
  return { name, sql: `CALL ${name}($1, '[]')`, values: [JSON.stringify(lists)] }
}

function stepText(step: Statements['steps'][number]): string {
  if (typeof step === 'string') return `${withFixedPlan(step)};`
  const end = step.endsIf === undefined ? '' : `EXIT steps WHEN returned ${step.endsIf === 'none' ? '=' : '<>'} '[]';`
  const read = `WITH step AS (${withFixedPlan(step.sql)}) SELECT COALESCE(jsonb_agg(step), '[]') INTO returned FROM step;
    answer = answer || jsonb_build_object('${step.as}', returned); ${end}`
  return step.needs === undefined ? read : `IF answer -> '${step.needs}' <> '[]' THEN ${read} END IF;`
}
