import{e as o,f as r,g as m}from"./part-5M7CKLMI.js";import"./part-HCW7LGSX.js";export{r as setNotifications,o as showNotification,m as useNotifications};
