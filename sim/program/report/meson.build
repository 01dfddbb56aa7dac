# sim/program/report: a failure for the programs' maintainers, with a script that needs no quorate.
report_sources = files(
  'find_script.cc', 'gather.cc', 'script_frame.cc', 'script_steps.cc', 'shell_text.cc')
