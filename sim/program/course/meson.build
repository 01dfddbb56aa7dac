# sim/program/course: the order of a simulated run's events, for a real run to follow.
course_sources = files('call_class.cc', 'course.cc', 'real_plan.cc')
