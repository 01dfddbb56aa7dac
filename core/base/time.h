// A public header has these.
#pragma once

#include <quorate/units.h>
