import{a as o,b as r,c as m}from"./part-PMOEEHFZ.js";import"./part-Z4Y4UZUD.js";import"./part-2Q6IP6AY.js";import"./part-PWGTP2WI.js";export{m as Departure,o as banInWords,r as useBan};
