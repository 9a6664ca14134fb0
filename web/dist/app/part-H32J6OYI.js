import{e as o,f as r,g as m}from"./part-FT7EOGTW.js";import"./part-PWGTP2WI.js";export{r as setNotifications,o as showNotification,m as useNotifications};
