// A public header has these.
#pragma once

#include <quorate/env.h>

#include "core/base/bytes.h"
#include "core/base/ids.h"
#include "core/base/result.h"
