# reports/page: a run as an HTML page or an SVG diagram, and a sweep as an HTML page.
reports_page_sources = files(
  'diagram.cc', 'diagram_layout.cc', 'diagram_style.cc', 'failed_test_page.cc', 'index_page.cc',
  'outline.cc', 'page.cc', 'request_links.cc', 'run_diagram.cc', 'step_choice.cc', 'steps.cc')

# The page's files are compiled in. Each script stands on those before it.
page_scripts = []
foreach name : ['run', 'place', 'paths', 'timeline', 'painter', 'cycle', 'panels', 'logs', 'views',
                'main']
  page_scripts += 'R"page(@0@)page",'.format(fs.read(name + '.js'))
endforeach
page_texts = {'markup': fs.read('page.html'), 'scripts': '\n'.join(page_scripts),
              'copy': fs.read('copy.js')}
foreach name : ['colours', 'index', 'page']
  page_texts += {name: fs.read(name + '.css')}
endforeach
configure_file(input: 'page_files.h.in', output: 'page_files.h', configuration: page_texts)

reports_tests += {'reports/page': ['cycle', 'diagram']}
