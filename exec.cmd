@rem npm scripts begin with "exec" so that signals reach Node. Windows has no such command, and finds this file instead.
@%*
