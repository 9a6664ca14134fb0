import{a as o,b as r,c as m}from"./part-H3HCFC7H.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{o as HOLDS,r as holdsIn,m as search};
