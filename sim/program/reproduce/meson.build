# sim/program/reproduce: a failure repeated elsewhere: real runs, scripts, reports and packs.
reproduce_sources = files(
  'confirm.cc', 'find_script.cc', 'gather.cc', 'pack.cc', 'plain_run.cc', 'real_means.cc',
  'real_run.cc', 'real_steps.cc', 'request_steps.cc', 'script_frame.cc',
  'script_steps.cc', 'shell_text.cc')
